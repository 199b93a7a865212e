package import ClusterModel

/// Explains why a node is in its wave of a plan, or why it is not planned.
package struct NodeWaveAssignmentExplanation: Hashable, Sendable {
    /// A wave that drains the node, and the reasons why the node is not in an earlier wave.
    package struct AssignedWave: Hashable, Sendable {
        package var wave: Int
        package var version: Version?
        package var reason: String
        /// One entry for each earlier wave. Each entry says whether the node could be drained in that wave instead.
        package var earlier: [AlternativeWave]

        package init(wave: Int, version: Version? = nil, reason: String, earlier: [AlternativeWave]) {
            self.wave = wave
            self.version = version
            self.reason = reason
            self.earlier = earlier
        }
    }

    /// An earlier wave, and whether the node could be drained in it.
    package struct AlternativeWave: Hashable, Sendable {
        package var wave: Int
        package var verdict: WaveFeasibility

        package init(wave: Int, verdict: WaveFeasibility) {
            self.wave = wave
            self.verdict = verdict
        }
    }

    package enum WaveFeasibility: Hashable, Sendable {
        case forbidden(by: BlockingRule, why: String)
        /// The node could move to this earlier wave. The value is the cost of that move, in extra waves and evictions.
        /// Nil if the cost was not computed.
        case possible(ExtraWavesAndEvictions?)
    }

    /// The kind of rule that prevents the node from being drained in an earlier wave.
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

    package struct ExtraWavesAndEvictions: Hashable, Sendable, Codable {
        package var waves: Int
        package var rounds: Int
        package var evictions: Int
        /// The number of other nodes that would drop out of the plan if this node moved to the earlier wave.
        package var nodesLeftOut: Int

        package init(waves: Int, rounds: Int, evictions: Int, nodesLeftOut: Int) {
            self.waves = waves
            self.rounds = rounds
            self.evictions = evictions
            self.nodesLeftOut = nodesLeftOut
        }
    }

    package var node: String
    package var assignments: [AssignedWave]
    /// The findings about this node, including those that block its drain.
    package var findings: [Finding]
    /// Why the request does not select the node. Nil if it does.
    package var skipReason: String?
    /// True for a machine without a Node object, if the plan maintains it between the waves.
    package var isMaintainedMachine = false

    package init(
        node: String,
        assignments: [AssignedWave],
        findings: [Finding],
        skipReason: String? = nil,
        isMaintainedMachine: Bool = false
    ) {
        self.node = node
        self.assignments = assignments
        self.findings = findings
        self.skipReason = skipReason
        self.isMaintainedMachine = isMaintainedMachine
    }
}
