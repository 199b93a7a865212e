package import ClusterModel
package import Planning

extension Plan {
    /// Returns the plan with a target node for each pod that still has to move. Normally the plan already has these
    /// target nodes. They are missing if the run was taken over from another computer, and are then computed again.
    ///
    /// - Parameter done: the nodes that are already drained.
    package func withMoves(in cluster: Cluster, but done: Set<String>, at now: Instant) -> Plan {
        if waves.contains(where: { !$0.moves.isEmpty }) { return self }
        var rest = request
        rest.skippedNodes += done.sorted()
        var planner = Planner(cluster: cluster, policy: policy, request: rest, createdAt: now)
        // Any valid assignment of pods to nodes is good enough here, so use the planner's shortest search.
        (planner.effort, planner.detail) = (0, .waves)
        var plan = self
        plan.waves = planner.plan().waves
        return plan
    }
}
