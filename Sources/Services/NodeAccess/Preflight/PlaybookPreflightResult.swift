/// What the preflight of a playbook has found on one machine.
package struct PlaybookPreflightResult: Hashable, Sendable {
    package struct Finding: Hashable, Sendable {
        package enum Kind: String, Sendable {
            /// The playbook would fail on this machine, or would discard something there, such as a setting.
            case problem
            /// The check could not find out.
            case unknown
            case warning
        }

        package var kind: Kind
        /// The name by which a waiver accepts it. It has no spaces.
        package var code: String
        package var text: String
        package var fix: String

        package init(_ kind: Kind, code: String, _ text: String, fix: String) {
            let words = code.split(whereSeparator: \.isWhitespace)
            (self.kind, self.code, self.text, self.fix) = (kind, words.joined(separator: "-"), text, fix)
        }
    }

    /// A file or an image that the work needs.
    package struct RequiredArtifact: Hashable, Sendable {
        package enum Kind: String, Sendable {
            case file, image
        }

        package var kind: Kind
        package var name: String
        /// The version of the upgrade that needs it; empty outside an upgrade.
        package var version: String
        package var isPresent: Bool
    }

    /// Each finding is here once, also if several minors have it.
    package private(set) var findings: [Finding] = []
    package private(set) var items: [RequiredArtifact] = []
    /// The playbook's `needed` has said no, so nothing else was checked.
    package var needsNoMaintenance = false

    package init(_ findings: Finding...) { self.findings = findings }

    mutating func add(_ finding: Finding) {
        if !findings.contains(finding) { findings.append(finding) }
    }

    /// Takes the lines that the functions of `library/preflight.sh` have printed.
    ///
    /// - Returns: whether the script has reported an obstacle, and the last line of its other output.
    mutating func parse(_ output: String, version: String) -> (hasObstacle: Bool, lastLine: String?) {
        var (hasObstacle, lastLine) = (false, String?.none)
        for line in output.split(whereSeparator: \.isNewline) where !line.allSatisfy(\.isWhitespace) {
            // Missing fields are empty, so that a report with too few arguments still counts.
            let fields =
                line.split(separator: "\t", omittingEmptySubsequences: false).map(String.init) + ["", "", "", ""]
            if fields[0] != "evenkeel-check" {
                lastLine = String(line.prefix(Self.maxLength))
            } else if let kind = Finding.Kind(rawValue: fields[1]) {
                let code = fields[2].isEmpty ? "unnamed" : fields[2]
                let text = fields[3].isEmpty ? fields[2] : fields[3]
                let fix = fields[4].isEmpty ? Self.defaultFix : fields[4]
                add(
                    Finding(
                        kind,
                        code: code,
                        String(text.prefix(Self.maxLength)),
                        fix: String(fix.prefix(Self.maxLength))
                    )
                )
                hasObstacle = hasObstacle || kind != .warning
            } else if let kind = RequiredArtifact.Kind(rawValue: fields[1]) {
                let item = RequiredArtifact(
                    kind: kind,
                    name: fields[2],
                    version: version,
                    isPresent: fields[3] == "present"
                )
                if !items.contains(item) { items.append(item) }
                hasObstacle = hasObstacle || !item.isPresent
            }
        }
        return (hasObstacle, lastLine)
    }

    static let defaultFix = "correct this on the node, and try again"
    /// Longer texts are cut, in characters.
    private static let maxLength = 2_000
}
