import ClusterModel
import Rollout

/// A time in which a run saw a node as NotReady.
package struct NodeNotReadyPeriod: Hashable, Sendable, Codable {
    package var node: String
    package var from: String
    /// The time when the node was Ready again. Nil if the run did not see the node Ready again.
    package var to: String?
    /// How long the node was NotReady, in seconds. If the node did not become Ready again, the time is counted until
    /// the end of the run.
    package var seconds: Double
    /// The message of the node's Ready condition.
    package var message: String?
    /// True if the node was NotReady during its maintenance: the playbook had begun, and the node was still cordoned.
    package var inMaintenance: Bool
}

extension [NodeNotReadyPeriod] {
    /// Returns a text with the nodes and their total NotReady times, the longest first.
    ///
    /// - Parameter inMaintenance: true counts only the time during a node's maintenance. False counts only the other
    ///   time.
    func summary(inMaintenance: Bool) -> String? {
        let byNode = Dictionary(grouping: filter { $0.inMaintenance == inMaintenance }, by: \.node)
        if byNode.isEmpty { return nil }
        let totals = byNode.map { node, periods in
            (node: node, seconds: periods.reduce(0) { $0 + $1.seconds }, isOpen: periods.contains { $0.to == nil })
        }
        let names = totals.sorted { ($1.seconds, $0.node) < ($0.seconds, $1.node) }.prefix(5).map {
            "\($0.node) (\($0.isOpen ? "\u{2265} " : "")\(ReportNumberFormatter.duration($0.seconds)))"
        }
        let rest = totals.count > names.count ? " (+\(totals.count - names.count))" : ""
        return "nodes NotReady \(inMaintenance ? "during" : "outside") maintenance: "
            + names.joined(separator: ", ") + rest
    }
}
