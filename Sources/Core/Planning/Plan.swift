package import ClusterModel

/// A whole campaign: which nodes leave service together, in which order, and where their pods can go meanwhile.
package struct Plan: Hashable, Sendable {
    package var request: PlanRequest
    package var policy: MaintenancePolicy
    /// What runs on each node, whole, so that a run does what was planned and nothing else.
    package var playbook: AttachedPlaybook?
    /// When the cluster was read.
    package var createdAt: Instant
    /// When the cluster's names were replaced in the snapshot that it was made from; nil where they are the cluster's own.
    package var anonymizedAt: Instant?
    /// UIDs that the cluster gave some of the nodes, by their names: names such as `worker-1` are those of many clusters.
    package var nodeUIDs: [String: String]
    package var waves: [Wave]
    package var findings: [Finding]
    package var bounds: PlanCostLowerBounds
    /// How long a run takes, where somebody has reckoned it.
    package var estimate: TimeEstimate?

    package init(
        request: PlanRequest,
        policy: MaintenancePolicy,
        playbook: AttachedPlaybook? = nil,
        createdAt: Instant,
        anonymizedAt: Instant? = nil,
        nodeUIDs: [String: String] = [:],
        waves: [Wave],
        findings: [Finding],
        bounds: PlanCostLowerBounds,
        estimate: TimeEstimate? = nil
    ) {
        self.request = request
        self.policy = policy
        self.playbook = playbook
        self.createdAt = createdAt
        self.anonymizedAt = anonymizedAt
        self.nodeUIDs = nodeUIDs
        self.waves = waves
        self.findings = findings
        self.bounds = bounds
        self.estimate = estimate
    }

    /// In the order of their waves; a node that goes up through several versions comes once.
    package var nodes: [String] {
        var seen: Set<String> = []
        return waves.flatMap(\.nodes).filter { seen.insert($0).inserted }
    }

    /// A control-plane node that the plan leaves out, though a trial of a new version needs all of them.
    package var missingServer: String? {
        if request.trialPhase == nil { return nil }
        let planned = Set(nodes)
        return request.nodeNames?.first { !planned.contains($0) }
    }

    package var obstacles: [Finding] { findings.filter { $0.severity == .obstacle } }

    package var totals: PlanTotals {
        PlanTotals(
            waves: waves.count,
            rounds: waves.reduce(0) { $0 + $1.rounds },
            evictions: waves.reduce(0) { $0 + $1.moves.count },
            nodes: nodes.count
        )
    }
}

/// Nodes that are out of service at the same time.
package struct Wave: Hashable, Sendable {
    /// From 1.
    package var number: Int
    /// Drain-and-recover rounds: what the neediest node needs by itself to stay within every budget.
    package var rounds: Int
    package var nodes: [String]
    /// Every pod that the wave evicts, and a place for it: the witness.
    package var moves: [PlannedMove]
    /// Which budgets the wave spends, and how much of them.
    package var budgets: [WaveDisruptionBudgetUsage]
    /// The version that this wave brings its nodes to; nil where the campaign upgrades nothing.
    package var version: Version?
    /// A canary: watched for the policy's soak time before the next wave.
    package var isCanary: Bool
    /// Why these nodes come here.
    package var reason: String

    /// Of one that holds a single node of the control plane.
    package static let controlPlaneReason = "control plane first, one at a time"

    package init(
        number: Int,
        rounds: Int,
        nodes: [String],
        moves: [PlannedMove],
        budgets: [WaveDisruptionBudgetUsage] = [],
        version: Version? = nil,
        isCanary: Bool = false,
        reason: String = ""
    ) {
        self.number = number
        self.rounds = rounds
        self.nodes = nodes
        self.moves = moves
        self.budgets = budgets
        self.version = version
        self.isCanary = isCanary
        self.reason = reason
    }
}

/// A pod that is evicted and a node where it fits.
package struct PlannedMove: Hashable, Sendable {
    package var pod: PodID
    package var from: String
    /// The node it came from where the pod has no other place and waits for its own node's return.
    package var to: String

    package init(pod: PodID, from: String, to: String) {
        self.pod = pod
        self.from = from
        self.to = to
    }
}

/// How much of a budget a wave spends.
package struct WaveDisruptionBudgetUsage: Hashable, Sendable {
    /// A budget's `NAMESPACE/NAME`, or the workload the policy's default budget stands for, and how many others share it.
    package var budget: String
    package var evictions: Int
    /// What it allows at once.
    package var allowed: Int
    /// Comes from the policy, not from the cluster.
    package var isDefault: Bool

    package init(budget: String, evictions: Int, allowed: Int, isDefault: Bool = false) {
        self.budget = budget
        self.evictions = evictions
        self.allowed = allowed
        self.isDefault = isDefault
    }
}

/// What no plan for the same campaign can do with less of.
package struct PlanCostLowerBounds: Hashable, Sendable, Codable {
    package var waves: Int
    package var rounds: Int
    package var evictions: Int

    package init(waves: Int, rounds: Int, evictions: Int) {
        self.waves = waves
        self.rounds = rounds
        self.evictions = evictions
    }
}

package struct PlanTotals: Hashable, Sendable, Codable {
    package var waves: Int
    package var rounds: Int
    package var evictions: Int
    package var nodes: Int
}

/// The text of the playbook that a plan was made for.
package struct AttachedPlaybook: Hashable, Sendable, Codable {
    /// The file it was read from.
    package var file: String
    /// Where a relative `file` is seen from: the working folder of whoever planned.
    package var folder: String?
    package var text: String
    /// Values for the playbook's inputs, secrets left out.
    package var inputs: [String: String]

    package init(file: String, in folder: String? = nil, text: String, inputs: [String: String] = [:]) {
        self.file = file
        self.folder = folder
        self.text = text
        self.inputs = inputs
    }
}
