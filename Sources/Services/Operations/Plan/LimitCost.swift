import ClusterModel
import Execution
import PlanModel
import Planning

/// Tells how much `maxOut` lengthens a run.
package struct LimitCost: Codable {
    /// The limit, as a number of nodes.
    package var limit: Int
    /// The largest wave of a plan without the limit.
    package var safeNodes: Int
    package var addedSeconds: Int

    /// A smaller gain is within the error of the estimate.
    private static let minShare = 0.1
    private static let minSeconds = 60.0

    /// Returns nil if a higher limit would save little.
    init?(of plan: Plan, in cluster: Cluster, _ planner: Planner, _ estimator: RunLengthEstimator) {
        limit = plan.policy.nodesOut(of: cluster.nodes.count)
        guard plan.playbook != nil, plan.waves.count(where: { [limit] in $0.nodes.count == limit }) > 2 else {
            return nil
        }
        let found = planner.planWithoutLimit()
        var unlimited = plan
        (unlimited.waves, unlimited.policy) = (found.waves, found.policy)
        let lengths = [plan, unlimited].map { estimator.estimate(of: $0).progress.last?.seconds ?? 0 }
        let added = lengths[0] - lengths[1]
        safeNodes = found.waves.map(\.nodes.count).max() ?? 0
        guard Set(found.nodes) == Set(plan.nodes), safeNodes > limit,
            added >= max(Self.minSeconds, lengths[0] * Self.minShare)
        else { return nil }
        addedSeconds = Int((added / 60).rounded()) * 60
    }
}
