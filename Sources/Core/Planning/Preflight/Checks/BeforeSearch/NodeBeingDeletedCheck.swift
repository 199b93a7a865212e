import ClusterModel

/// Removes from all later checks the blocked nodes that another controller is deleting. Further findings about such
/// nodes would be useless.
struct NodeBeingDeletedCheck: PreflightCheck {
    let context: PreflightContext
    let blockedNodes: Set<Int>

    func run() -> PreflightCheckResult {
        PreflightCheckResult(
            ignoredNodes: blockedNodes.filter { context.externalMaintenance[nodeName($0)]?.state == .deleting }
        )
    }
}
