/// In an upgrade, the API servers must be upgraded first. So if a node with an API server cannot be drained, this check
/// blocks the nodes without an API server too.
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
        // Choose the blocked control-plane nodes that the finding names as the cause. Prefer API server nodes. If no
        // API server node has a problem of its own, name the blocked etcd nodes instead.
        let awaited = servers.isEmpty ? causes : servers
        result.holdBack(
            nodes.filter { !context.indexed.servesAPI($0) && !awaited.contains($0) },
            for: awaited,
            in: context
        )
        return result
    }
}
