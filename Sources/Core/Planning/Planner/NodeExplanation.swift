package import ClusterModel

/// Why a node is where it is in a plan.
package struct NodeExplanation: Hashable, Sendable {
    /// A wave in which the node leaves, and what speaks against the waves before it.
    package struct AssignedWave: Hashable, Sendable {
        package var wave: Int
        package var version: Version?
        package var reason: String
        /// By wave, from the first one that the node could have been in.
        package var earlier: [EarlierWave]
    }

    /// An earlier wave.
    package struct EarlierWave: Hashable, Sendable {
        package var wave: Int
        package var verdict: Verdict
    }

    package enum Verdict: Hashable, Sendable {
        case forbidden(by: BlockingRule, why: String)
        /// The node could have left then; what the whole plan would take more, where that was reckoned.
        case possible(PlanCostIncrease?)
    }

    /// What kind of rule forbids an earlier wave.
    package enum BlockingRule: String, Hashable, Sendable, Codable {
        case version
        case canary
        case maxOut = "max-out"
        case zone
        case controlPlane = "control-plane"
        case versionSkew = "version-skew"
        case budget
        case capacity = "room"
        case other
    }

    package struct PlanCostIncrease: Hashable, Sendable, Codable {
        package var waves: Int
        package var rounds: Int
        package var evictions: Int
        /// Nodes that could not leave at all any more.
        package var nodesLeftOut: Int
    }

    package var node: String
    package var assignments: [AssignedWave]
    /// What keeps the node out, or was found on it.
    package var findings: [Finding]
    /// Why the campaign passes over it; nil for a node that it includes.
    package var skipReason: String?
}
