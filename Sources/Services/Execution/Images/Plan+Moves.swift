package import ClusterModel
package import PlanModel
import Planning

extension Plan {
    /// Returns the plan with a target node for each pod that still has to move. Recomputes the targets if they are
    /// missing, as after a takeover from another computer.
    package func withMoves(in cluster: Cluster, excluding drainedNodes: Set<String>, at now: Instant) -> Plan {
        if waves.contains(where: { !$0.moves.isEmpty }) { return self }
        var rest = request
        rest.skippedNodes += drainedNodes.sorted()
        var planner = Planner(cluster: cluster, policy: policy, request: rest, createdAt: now)
        // Any valid assignment of pods to nodes is good enough here, so use the planner's shortest search.
        (planner.effort, planner.detail) = (0, .waves)
        var plan = self
        plan.waves = planner.plan().waves
        return plan
    }
}
