import ClusterModel
import NodeAPI
import NodeAccess
import Reporting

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

    private static let heads = [
        "NODE", "SYSTEM", "KERNEL", "KUBELET", "UP", "UPDATES", "SECURITY", "REBOOT", "FREE", "CLOCK", "CERTIFICATES",
    ]

    /// Creates the table from the facts of each machine.
    ///
    /// - Parameters:
    ///   - now: the current time, used to show how soon certificates expire.
    ///   - width: the width of the terminal.
    init(_ lines: [NodeFactsOrError], now: Instant, width: Int) {
        var table = TextTable(Self.heads.map { .left($0) })
        for line in lines {
            if let facts = line.facts { table.add(Self.row(line.node, facts, now).map { .init($0) }) }
        }
        text = String(table.renderInParts(width: width, color: false).dropLast())
    }

    private static func row(_ node: String, _ facts: NodeFacts, _ now: Instant) -> [String] {
        // Show only the disk with the least free space.
        let fullest = facts.disks.min { $0.freeBytes < $1.freeBytes }
        let disk = fullest.map { "\(gigabytes($0.freeBytes)) of \(gigabytes($0.totalBytes)) \($0.path)" }
        let first = facts.certificates.map(\.expires.milliseconds).min()
        return [
            node, facts.os, facts.kernel, facts.versions["kubelet"] ?? "-", "\(facts.uptimeSeconds / 86_400)d",
            count(facts.pendingUpdates?.packages), count(facts.pendingUpdates?.security),
            facts.rebootRequired ? "yes" : "no", disk ?? "-",
            "\(facts.clockSkewMilliseconds) ms ±\(facts.clockUncertaintyMilliseconds)",
            first.map { "\(($0 - now.milliseconds) / 86_400_000)d left" } ?? "-",
        ]
    }

    private static func count(_ packages: [String]?) -> String { packages.map { "\($0.count)" } ?? "unknown" }

    private static func gigabytes(_ bytes: UInt64) -> String {
        let tenths = bytes / 107_374_182
        return "\(tenths / 10).\(tenths % 10) GiB"
    }
}
