package import ClusterModel
package import Planning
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

/// A node whose maintenance may start before its planned wave, while other nodes are still in maintenance.
package struct NodeDrainableAheadOfSchedule: Hashable, Sendable {
    package var node: String
    /// The pods that fit on no other node. They stay Pending until their own node is back.
    package var podsLeftPending: Set<PodID>

    package init(node: String, podsLeftPending: Set<PodID> = []) {
        self.node = node
        self.podsLeftPending = podsLeftPending
    }
}

/// The input for deciding which nodes may start their maintenance before their own wave.
package struct DrainAheadOfScheduleCandidates: Hashable, Sendable {
    /// The nodes that might start their maintenance before their planned wave. They are tried in this order.
    package var candidates: [String]
    /// All nodes that are cordoned, or about to be.
    package var cordoned: [String]
    /// The cordoned nodes that might still have pods to evict.
    package var draining: [String]
    /// The target version of the current wave. Nil if the wave uses the plan's target version, or if the plan is not an
    /// upgrade.
    package var version: Version?
    /// All nodes that still need maintenance, including the candidates.
    package var remaining: [String]
    /// The nodes whose maintenance is complete.
    package var finishedNodes: Set<String>

    package init(
        candidates: [String],
        cordoned: [String],
        draining: [String],
        version: Version?,
        remaining: [String],
        finishedNodes: Set<String>
    ) {
        self.candidates = candidates
        self.cordoned = cordoned
        self.draining = draining
        self.version = version
        self.remaining = remaining
        self.finishedNodes = finishedNodes
    }
}

package enum WaveValidationResult: Hashable, Sendable {
    /// The wave is safe to start. `waiting` lists the pods that fit on no other node. These pods stay Pending until
    /// their own node is back.
    case safe(waiting: Set<PodID> = [])
    /// The planned wave is no longer safe, so the remaining nodes were planned again. The associated value `by` has the
    /// new waves.
    case replaced(reason: LocalizableMessage, by: [PlannedWave])
    /// No wave is safe to start on the live cluster now. `fix` is advice for the user on how to remove the cause.
    case blocked(reason: LocalizableMessage, fix: LocalizableMessage? = nil)
}
