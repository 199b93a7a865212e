package import ClusterModel
package import Planning
package import Rollout

/// Says whether a wave may start on the cluster as it is.
package protocol WaveValidator: Sendable {
    /// - Parameters:
    ///   - remaining: all nodes that are still to come, those of the wave first.
    ///   - settled: nodes that have been serviced.
    func validate(_ wave: Wave, remaining: [String], settled: Set<String>, in cluster: Cluster) -> WaveValidationResult

    /// Which nodes may start beside those that are out, of an eager campaign; none where nobody may now.
    func earlyStarts(for request: EarlyNodeStartValidationInput, in cluster: Cluster) -> [EarlyStart]

    /// What the control plane lacks if the machine of this node goes down now; nil where enough is left, where the node is
    /// down already, and where it has no part in the control plane.
    func quorumProblem(without node: String, in cluster: Cluster) -> String?
}

extension WaveValidator {
    package func quorumProblem(without node: String, in cluster: Cluster) -> String? { nil }
    package func earlyStarts(for request: EarlyNodeStartValidationInput, in cluster: Cluster) -> [EarlyStart] { [] }
}

/// A node that may start beside those that are out.
package struct EarlyStart: Hashable, Sendable {
    package var node: String
    /// Pods that have no other place, and come back with their node.
    package var waiting: Set<PodID>

    package init(node: String, waiting: Set<PodID> = []) {
        self.node = node
        self.waiting = waiting
    }
}

/// Nodes that are out, and those that might start beside them.
package struct EarlyNodeStartValidationInput: Hashable, Sendable {
    /// In the order in which they are to be tried.
    package var candidates: [String]
    /// All that are out, or about to be.
    package var cordoned: [String]
    /// Those of `out` that pods may still have to leave.
    package var draining: [String]
    /// What the present wave brings its nodes to; nil where that is the campaign's wish, or none.
    package var version: Version?
    /// All that are still to come, the candidates included.
    package var remaining: [String]
    /// Nodes that have been serviced.
    package var settled: Set<String>

    package init(
        candidates: [String],
        cordoned: [String],
        draining: [String],
        version: Version?,
        remaining: [String],
        settled: Set<String>
    ) {
        self.candidates = candidates
        self.cordoned = cordoned
        self.draining = draining
        self.version = version
        self.remaining = remaining
        self.settled = settled
    }
}

package enum WaveValidationResult: Hashable, Sendable {
    /// Its proof holds; these pods have no other place, and come back with their nodes.
    case safe(waiting: Set<PodID> = [])
    /// Its proof does not hold, but these waves for all that remains have one.
    case replaced(reason: String, by: [PlannedWave])
    /// Nothing can be proven now; `fix` is what the plan says about the obstacle.
    case blocked(reason: String, fix: String? = nil)
}
