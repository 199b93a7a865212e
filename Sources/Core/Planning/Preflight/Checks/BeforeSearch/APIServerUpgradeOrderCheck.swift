import PlanModel

/// Blocks the other nodes if an API server node cannot be drained, because API servers must be upgraded first.
struct APIServerUpgradeOrderCheck: PreflightCheck {
    let context: PreflightContext
    let earlier: PreflightReport

    func run() -> PreflightCheckResult {
        var result = PreflightCheckResult()
        let (nodes, blocked) = (earlier.nodes, earlier.blockedNodes)
        guard context.request.targetVersion != nil,
            nodes.contains(where: { context.indexed.servesAPI($0) && blocked.contains($0) })
        else { return result }
        let obstacles = earlier.findings.filter { $0.severity == .obstacle }
        let onlyWaiting = Set(obstacles.compactMap(\.node))
            .subtracting(obstacles.filter { $0.rule != .controlPlaneFirst }.compactMap(\.node))
        let causes = nodes.filter {
            context.indexed.isControlPlane($0) && blocked.contains($0) && !onlyWaiting.contains(nodeName($0))
        }
        let servers = causes.filter(context.indexed.servesAPI)
        // Name the blocked API server nodes as the cause. If there are none, name the blocked etcd nodes.
        let blockingNodes = servers.isEmpty ? causes : servers
        result.block(
            nodes.filter { !context.indexed.servesAPI($0) && !blockingNodes.contains($0) },
            waitingFor: blockingNodes,
            in: context
        )
        return result
    }
}
