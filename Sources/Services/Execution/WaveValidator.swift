package import ClusterModel
package import PlanModel
package import Rollout

/// Decides whether a wave is safe to start on the live cluster.
package protocol WaveValidator: Sendable {
    /// Checks against the live cluster whether the wave is safe to start.
    ///
    /// - Parameters:
    ///   - remaining: all nodes that still need maintenance, those of this wave first.
    ///   - settled: the nodes whose maintenance is complete.
    func validate(_ wave: Wave, remaining: [String], settled: Set<String>, in cluster: Cluster) -> WaveValidationResult

    /// Returns the nodes that may start maintenance before their planned wave. Used only if `policy.pace` is `eager`.
    func earlyStarts(for request: DrainAheadOfScheduleCandidates, in cluster: Cluster) -> [NodeDrainableAheadOfSchedule]

    /// Describes how the control plane would lose its quorum without this node. Nil if there is no such risk.
    func quorumProblem(without node: String, in cluster: Cluster) -> LocalizableMessage?
}

extension WaveValidator {
    package func quorumProblem(without node: String, in cluster: Cluster) -> LocalizableMessage? { nil }
    package func earlyStarts(
        for request: DrainAheadOfScheduleCandidates,
        in cluster: Cluster
    ) -> [NodeDrainableAheadOfSchedule] { [] }
}
