package import ClusterModel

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
