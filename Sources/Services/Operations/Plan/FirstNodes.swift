import ClusterModel
import Execution
import PlanModel
import Planning

/// Tells why several workers go alone, and what that costs.
package struct FirstNodes: Codable {
    package struct Kind: Codable {
        package var kind: String
        package var nodes: Int
        /// More than one node of a kind goes alone if they get different updates.
        package var alone: Int
    }

    /// The kinds of the workers, with the largest first.
    package var kinds: [Kind]
    /// How much longer the run takes than if only its first worker went alone.
    package var addedSeconds: Int

    /// Returns nil if the first worker is the test for all others.
    init?(of plan: Plan, in cluster: Cluster, _ estimator: RunLengthEstimator) {
        let alone = plan.firstWorkers(in: cluster)
        let usual = plan.firstWorkers(in: cluster, treatsNodesAlike: true)
        guard alone.values.joined().count > usual.count else { return nil }
        let kindOfNode = cluster.kinds(of: plan.nodes)
        let sizes = Dictionary(grouping: kindOfNode.values, by: \.self)
        kinds = Dictionary(grouping: Set(alone.values.joined())) { kindOfNode[$0, default: ""] }
            .map { Kind(kind: $0.key, nodes: sizes[$0.key, default: []].count, alone: $0.value.count) }
            .sorted { ($1.nodes, $0.kind) < ($0.nodes, $1.kind) }
        var uniform = estimator
        uniform.treatsNodesAlike = true
        let lengths = [estimator, uniform].map { $0.estimate(of: plan).progress.last?.seconds ?? 0 }
        addedSeconds = Int(max(0, lengths[0] - lengths[1]))
    }
}
