import CEmbeddedFiles
import EmbeddedTables

/// The row of `findings.json` for one rule: how its findings are worded, ranked and waived.
package struct FindingRow: Decodable, Sendable {
    package enum Trait: String, Decodable, Sendable {
        /// The user may accept the finding. Version skew and the limits of the user's own policy cannot be accepted.
        case waivable
        /// The headline explains the whole problem, so the findings differ only in the affected object.
        case selfExplanatory
        /// A note is printed without `--verbose` too.
        case shownAsNote
        /// A pod fits on no other node. Unless that is an obstacle, the pod stays Pending until its own node is back.
        case waitsForNode
        /// Something is down that other workloads need, such as DNS.
        case sharedOutage
    }

    package let code: Finding.Rule
    let headline: FindingHeadline
    /// The headline of a warning or a note, if it differs from that of an obstacle.
    let effect: FindingHeadline?
    /// The rank of a warning, and that of a note.
    private let ranks: [Int]?
    private let traits: Set<Trait>?

    package static let all = EmbeddedTable.read([FindingRow].self, from: embedded_findings_json)
    fileprivate static let byCode = Dictionary(uniqueKeysWithValues: all.map { ($0.code, $0) })

    package func has(_ trait: Trait) -> Bool { traits?.contains(trait) == true }

    /// Findings with the greatest impact on users have the lowest rank.
    package func rank(of severity: Finding.Severity) -> Int { (ranks ?? [5, 6])[severity == .warning ? 0 : 1] }
}

extension Finding.Rule {
    package var row: FindingRow {
        guard let row = FindingRow.byCode[self] else { preconditionFailure("findings.json has no row for \(rawValue)") }
        return row
    }
}
