import ClusterModel
import PlanModel

/// Finds the blocked nodes that another controller is deleting. Later checks ignore these nodes, because further
/// findings about them would be useless.
struct NodeBeingDeletedCheck: PreflightCheck {
    let context: PreflightContext
    let blockedNodes: Set<Int>

    func run() -> PreflightCheckResult {
        PreflightCheckResult(
            ignoredNodes: blockedNodes.filter { context.externalMaintenance[nodeName($0)]?.state == .deleting }
        )
    }
}
