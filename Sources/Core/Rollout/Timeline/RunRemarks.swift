package import ClusterModel
import PlanModel
package import Planning

/// What a run has seen or was told, besides the progress of its work.
package struct RunRemarks: Sendable {
    package struct NotReadyPeriod: Sendable {
        package var node: String
        package var start: Instant
        /// Nil if the run did not see the node Ready again.
        package var end: Instant?
        package var message: String?
        package var inMaintenance: Bool
    }

    package private(set) var notReady: [NotReadyPeriod] = []
    /// The lines that playbook steps wrote for the report.
    package private(set) var notices: [(node: String, step: String, text: String)] = []
    package private(set) var skippedChecks: [(check: SkippedCheck, reason: LocalizableMessage, node: String?)] = []
    package private(set) var rebalance: RebalanceSummary?

    mutating func apply(_ event: RunEvent, at instant: Instant) {
        switch event {
        case .nodeNotReady(let node, let message, let inMaintenance):
            notReady.append(NotReadyPeriod(node: node, start: instant, message: message, inMaintenance: inMaintenance))
        case .nodeReadyAgain(let node):
            guard let index = notReady.lastIndex(where: { $0.node == node }) else { return }
            notReady[index].end = notReady[index].end ?? instant
        case .stepNotice(let node, let step, let text): notices.append((node, step, text))
        case .checkSkipped(let check, let reason, let node): skippedChecks.append((check, reason, node))
        case .rebalanced(let summary): rebalance = rebalance ?? summary
        default: break
        }
    }
}
