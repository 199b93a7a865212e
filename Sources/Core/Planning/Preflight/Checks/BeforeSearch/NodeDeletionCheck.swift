import ClusterModel

/// Ignores the blocked nodes that another controller is deleting, because further findings about them are useless.
struct NodeDeletionCheck: PreflightCheck {
    let context: PreflightContext
    let blockedNodes: Set<Int>

    func run() -> PreflightCheckResult {
        PreflightCheckResult(
            ignoredNodes: blockedNodes.filter { context.externalMaintenance[nodeName($0)]?.state == .deleting }
        )
    }
}
