import ClusterModel
import Execution
import NodeAccess

/// The facts collected from one node's machine, or the error that prevented collecting them.
struct NodeFactsOrError: Encodable, Sendable {
    var node: String
    var facts: NodeFacts?
    var error: String?

    init(_ machine: PerNodeResult<NodeFacts>) {
        node = machine.target.node
        switch machine.outcome {
        case .success(let facts): self.facts = facts
        case .failure(is CancellationError): error = "interrupted"
        case .failure(let error): self.error = "\(error)"
        }
    }
}

/// Renders the facts as a table, with one line for each machine.
struct MachineFactsTable {
    let text: String

    private static let heads = ["NODE", "SYSTEM", "KERNEL", "KUBELET", "UP", "REBOOT", "FREE", "CLOCK", "CERTIFICATES"]

    /// Creates the table from the facts of each machine.
    ///
    /// - Parameter now: the current time, used to show how soon certificates expire.
    init(_ lines: [NodeFactsOrError], now: Instant) {
        let rows =
            [Self.heads]
            + lines.compactMap { line in line.facts.map { Self.row(line.node, $0, now) } }
        let widths = Self.heads.indices.map { column in rows.map { $0[column].count }.max() ?? 0 }
        text = rows.map { row in
            let cells = zip(row, widths).map { $0 + String(repeating: " ", count: $1 - $0.count) }
            return String(cells.joined(separator: "  ").reversed().drop { $0 == " " }.reversed())
        }.joined(separator: "\n")
    }

    private static func row(_ node: String, _ facts: NodeFacts, _ now: Instant) -> [String] {
        // Show only the disk with the least free space.
        let fullest = facts.disks.min { $0.freeBytes < $1.freeBytes }
        let disk = fullest.map { "\(gigabytes($0.freeBytes)) of \(gigabytes($0.totalBytes)) \($0.path)" }
        let first = facts.certificates.map(\.expires.milliseconds).min()
        return [
            node, facts.os, facts.kernel, facts.versions["kubelet"] ?? "-", "\(facts.uptimeSeconds / 86_400)d",
            facts.rebootRequired ? "yes" : "no", disk ?? "-",
            "\(facts.clockSkewMilliseconds) ms ±\(facts.clockUncertaintyMilliseconds)",
            first.map { "\(($0 - now.milliseconds) / 86_400_000)d left" } ?? "-",
        ]
    }

    private static func gigabytes(_ bytes: UInt64) -> String {
        let tenths = bytes / 107_374_182
        return "\(tenths / 10).\(tenths % 10) GiB"
    }
}
