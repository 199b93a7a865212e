package import ClusterModel
package import Planning

extension Plan {
    /// The plan with the moves that are still to come: a campaign that another machine had comes without any.
    ///
    /// - Parameter done: nodes whose pods have left by now.
    package func withMoves(in cluster: Cluster, but done: Set<String>, at now: Instant) -> Plan {
        if waves.contains(where: { !$0.moves.isEmpty }) { return self }
        var rest = request
        rest.skippedNodes += done.sorted()
        var planner = Planner(cluster: cluster, policy: policy, request: rest, createdAt: now)
        // Any places will do.
        (planner.effort, planner.detail) = (0, .waves)
        var plan = self
        plan.waves = planner.plan().waves
        return plan
    }
}
