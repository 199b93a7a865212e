package import ClusterModel

/// A maintenance plan: which nodes are drained together, in which order, and where their pods can go.
package struct Plan: Hashable, Sendable {
    package var request: PlanRequest
    package var policy: MaintenancePolicy
    /// The complete playbook for each node, so that a run executes exactly what was planned.
    package var playbook: PlaybookStoredInPlan?
    /// When the cluster was read.
    package var createdAt: Instant
    /// The time when the plan's snapshot was anonymized. Nil if it has the real names.
    package var anonymizedAt: Instant?
    /// The UIDs of some nodes, by name. They identify the cluster, because names such as `worker-1` are common.
    package var nodeUIDs: [String: String]
    package var waves: [Wave]
    /// Only machines without a Node object need these versions, so no wave installs them.
    package var versionsWithoutWaves: [Version] = []
    /// The work between the waves, in the order in which it runs.
    package var tasks: [BetweenWavesTask] = []
    /// The control-plane nodes in this plan. Their waves determine when each entry of `tasks` runs.
    package var controlPlaneNodes: Set<String> = []
    /// The package versions that a run installs. Nil if the machines were not asked, or if the playbook lists none.
    package var updates: PlannedUpdates?
    /// Nil if the machines were not asked, or if the playbook always drains.
    package var methods: PlannedMethods?
    /// For each machine whose checks have passed: the digests of what they have read.
    package var passedChecks: [String: [String]] = [:]
    package var findings: [Finding]
    package var bounds: WaveAndEvictionLowerBounds
    /// The estimated duration of a run. Nil if it was not computed.
    package var estimate: EstimatedDurationRange?
    /// The expected progress after each group of nodes, in order. Empty if it was not computed.
    package var expectedProgress: [ExpectedProgress] = []

    package init(
        request: PlanRequest,
        policy: MaintenancePolicy,
        playbook: PlaybookStoredInPlan? = nil,
        createdAt: Instant,
        anonymizedAt: Instant? = nil,
        nodeUIDs: [String: String] = [:],
        waves: [Wave],
        findings: [Finding],
        bounds: WaveAndEvictionLowerBounds,
        estimate: EstimatedDurationRange? = nil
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

    /// The names of the planned nodes, in wave order. Each node is listed once, although an upgrade over several minor
    /// versions might drain it several times.
    package var nodes: [String] {
        var seen: Set<String> = []
        return waves.flatMap(\.nodes).filter { seen.insert($0).inserted }
    }

    /// A control-plane node that is missing from a `--trial` upgrade plan. Such a plan must include all control-plane
    /// nodes. Always nil for other plans.
    package var missingControlPlaneNode: String? {
        if request.trialPhase == nil { return nil }
        let planned = Set(nodes)
        return request.nodeNames?.first { !planned.contains($0) }
    }

    /// All versions that the plan installs, oldest first. Includes the versions for machines without a Node object.
    /// Empty if the plan is not an upgrade.
    package var versions: [Version] { Set(waves.compactMap(\.version) + versionsWithoutWaves).sorted() }

    /// The digests cannot cover other servers, such as a registry. So a run repeats the checks of an older plan.
    package func reusableChecks(on machine: String, at now: Instant) -> [String] {
        (createdAt...createdAt + .seconds(900)).contains(now) ? passedChecks[machine] ?? [] : []
    }

    package var obstacles: [Finding] { findings.filter { $0.severity == .obstacle } }

    /// The waves with only the evictions that a run expects. Those of an in-place node are planned just as a fallback.
    package var expectedWaves: [Wave] {
        guard let inPlace = methods?.inPlaceNodes, !inPlace.isEmpty else { return waves }
        return waves.map { wave in
            var wave = wave
            wave.moves.removeAll { inPlace.contains($0.from) }
            if wave.moves.isEmpty { wave.budgets = [] }
            return wave
        }
    }

    package var totals: PlanTotals {
        PlanTotals(
            waves: waves.count,
            rounds: waves.reduce(0) { $0 + $1.rounds },
            evictions: expectedWaves.reduce(0) { $0 + $1.moves.count },
            nodes: nodes.count
        )
    }
}

/// Nodes that are out of service at the same time.
package struct Wave: Hashable, Sendable {
    /// The wave's number, starting at 1.
    package var number: Int
    /// How many batches of evictions the slowest node needs. Each batch evicts as many pods as the PDBs allow, and
    /// waits for their replacements.
    package var rounds: Int
    package var nodes: [String]
    /// Every pod that the wave evicts, each with a node where the pod fits. These nodes show that the cluster has
    /// enough capacity for the wave.
    package var moves: [PlannedPodMove]
    /// How many pods this wave evicts under each PDB, and from each workload without a PDB.
    package var budgets: [DisruptionBudgetUsage]
    /// The version to which this wave upgrades its nodes. Nil if the plan is not an upgrade.
    package var version: Version?
    /// True for a canary wave: a small first wave that is observed for some time before the next wave starts.
    package var isCanary: Bool
    /// Why these nodes are in this wave.
    package var reason: String

    /// The `reason` of a wave with a single control-plane node.
    package static let controlPlaneReason = "control plane first, one at a time"
    package static let laterControlPlaneReason = "control plane after a worker, one at a time"

    package init(
        number: Int,
        rounds: Int,
        nodes: [String],
        moves: [PlannedPodMove],
        budgets: [DisruptionBudgetUsage] = [],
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
package struct PlannedPodMove: Hashable, Sendable {
    package var pod: PodID
    package var from: String
    /// The target node. Equals `from` if the pod fits nowhere else, and stays Pending until its own node is back.
    package var to: String

    package init(pod: PodID, from: String, to: String) {
        self.pod = pod
        self.from = from
        self.to = to
    }
}

/// The evictions of one wave under one PDB, or under the limit that Evenkeel applies to a workload without a PDB.
package struct DisruptionBudgetUsage: Hashable, Sendable {
    /// The PDB's `NAMESPACE/NAME`. If the evicted pods have no PDB, this is the display name of their workloads.
    package var budget: String
    package var evictions: Int
    /// The number of evictions that are allowed at once, by the PDB or by Evenkeel's own limit for a workload without a
    /// PDB.
    package var allowed: Int
    /// True for the limit that Evenkeel applies to a workload without a PDB. False for a PDB.
    package var isDefault: Bool

    package init(budget: String, evictions: Int, allowed: Int, isDefault: Bool = false) {
        self.budget = budget
        self.evictions = evictions
        self.allowed = allowed
        self.isDefault = isDefault
    }
}

/// The minimum numbers of waves, eviction batches and evictions that any plan for the request needs.
package struct WaveAndEvictionLowerBounds: Hashable, Sendable, Codable {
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
package struct PlaybookStoredInPlan: Hashable, Sendable, Codable {
    /// The path of the playbook file.
    package var file: String
    /// The working directory at planning time. If `file` is a relative path, it is relative to this directory.
    package var folder: String?
    package var text: String
    /// The values of the playbook's inputs, without secrets.
    package var inputs: [String: String]

    package init(file: String, in folder: String? = nil, text: String, inputs: [String: String] = [:]) {
        self.file = file
        self.folder = folder
        self.text = text
        self.inputs = inputs
    }
}
