package import ClusterModel
package import PlanModel

/// The plan and the settings that the state machine needs for one run.
package struct RunStateMachineConfiguration: Hashable, Sendable {
    package var waves: [Wave]
    /// The work between the waves, in the order in which it runs.
    package var tasks: [BetweenWavesTask] = []
    /// The control-plane nodes in the waves. They determine between which waves each of the `tasks` runs.
    package var controlPlaneNodes: Set<String> = []
    /// See `MaintenancePolicy.controlPlaneBesideWorkers`.
    package var controlPlaneBesideWorkers: Set<String> = []
    /// The run's ID. The run writes it on each cordoned node, to recognize its own cordons later. If nil, the run
    /// treats every Evenkeel run's cordon as its own.
    package var run: String?
    /// The names of the playbook's steps for each node.
    package var steps: [String: [String]]
    /// The nodes that have preparation steps, which run before any node is cordoned.
    package var nodesToPrepare: Set<String>
    /// The control-plane node that is upgraded first, and that moves the cluster to the new version. The run cannot
    /// continue without it. Nil if the playbook has no steps for a first node.
    package var leader: String?
    /// The indices of the steps that can be undone, by node.
    package var undoableSteps: [String: Set<Int>]
    /// The kubelet version that each node must have after its maintenance. A wave with its own target version overrides
    /// this value. Nil if the version does not matter.
    package var targetVersion: Version?
    /// The disruption limit for workloads without a PDB. Nil means no limit.
    package var defaultBudget: CountOrPercent?
    /// How long the run watches the cluster after a canary wave (a small test wave), before the next wave starts.
    package var soak: Duration
    /// How a drain treats the pods of Jobs.
    package var jobs: JobDrainPolicy
    /// The waivers: findings that would block a node, but that the user has accepted.
    package var waivers: [Waiver]
    /// True if the nodes are uncordoned after their maintenance. False if they are removed permanently: they are
    /// drained, and stay cordoned.
    package var returnsNodes: Bool
    /// The new node that takes the place of a permanently removed node. Before the first eviction, the old node's
    /// labels, taints and annotations are copied to the new node.
    package var replacementNode: String?
    /// True if the Node objects of removed nodes are deleted at the end.
    package var deletesNodes: Bool
    /// True if nodes that await maintenance get a `PreferNoSchedule` taint, so that the scheduler prefers other nodes.
    package var steers: Bool
    /// True if pods are moved from full nodes to emptier ones after the last wave.
    package var rebalances: Bool
    /// Decides when the nodes of later waves start.
    package var pace: NextWaveStartPolicy
    /// The maximum number of unavailable nodes. If nil, only the safety check before each wave limits the number.
    package var maxOut: CountOrPercent?
    /// With `pace: eager`, this many extra nodes may be drained on top of `maxOut`. They then wait for their playbook.
    /// Nil means none.
    package var drainAhead: CountOrPercent?
    /// The maximum number of concurrent evictions, over all nodes. Nil means no limit.
    package var maxConcurrentEvictions: Int?
    /// The number of the wave after which the run halts. Nil to execute the whole plan.
    package var lastWave: Int?
    /// True if `evenkeel maintain` or `evenkeel agent` started the run.
    ///
    /// Such a run halts between maintenance windows. The next start then reads the clock, the settings and the
    /// instructions again. The run can also finish despite failed preparation steps on some nodes.
    package var isUnattended = false
    /// True if the run starts no new wave, and halts when the nodes in maintenance are done.
    package var onlyFinishesStartedNodes = false
    /// The number of failed nodes at which the run stops.
    package var maxFailures: Int
    /// True if the steps of a failed node are undone where possible, and the node is uncordoned. Otherwise it stays
    /// cordoned for inspection.
    package var undoesFailures: Bool
    /// True if the run halts when the cluster no longer matches the plan, instead of planning the remaining waves
    /// again.
    package var haltsOnDrift: Bool
    /// The names of the user-defined checks that must pass before the run continues.
    package var gates: HealthGatesByTrigger
    /// The maintenance windows in which waves may start.
    package var windows: MaintenanceWindowSchedule
    /// Decides what happens to nodes in maintenance when a maintenance window closes.
    package var onWindowClose: MaintenanceWindowEndPolicy
    /// The expected times for a node's maintenance and a batch of evictions. They decide whether a wave fits into a
    /// maintenance window.
    package var expected: ExpectedDurations
    package var timeouts: RunTimeouts
    /// The options for checking that a node can start pods after its maintenance. Nil if the run does not check this,
    /// as in a simulation.
    package var podCheck: PodStartCheckOptions?
    /// True if a node gets the playbook alone, until a node of its kind is back in service with the same changes.
    package var startsWithOneNode = false
    /// True if the settings have the command `nodeCommands.beforeDrain`.
    package var hasBeforeDrain = false
    /// True if the settings have the command `nodeCommands.afterReturn`.
    package var hasAfterReturn = false
    /// True if this process only runs the undo scripts of one node, because the API is down.
    package var isWithoutAPI = false
    /// True if a user uncordons the drained node later, so that `afterReturn` runs only then.
    package var awaitsManualUncordon = false
    /// The nodes that keep their pods if an inspection and the ``InPlaceProof`` allow it.
    package var inPlaceCandidates: Set<String> = []
    /// The nodes that get their new kernel one turn ahead if the ``AheadProof`` allows it.
    package var aheadCandidates: Set<String> = []
    /// Tells which nodes can be the test for which others.
    package var testGroups = TestGroups()
    /// How long further drains wait at most until the cluster shows an uncordoned node as schedulable.
    package var reopeningTimeout: Duration = .zero
    /// The shortest time between two searches for nodes that can start before their wave.
    package var earlyStartInterval: Duration = .seconds(2)

    package init(
        waves: [Wave],
        steps: [String: [String]],
        nodesToPrepare: Set<String> = [],
        leader: String? = nil,
        undoableSteps: [String: Set<Int>] = [:],
        targetVersion: Version? = nil,
        defaultBudget: CountOrPercent? = .count(1),
        soak: Duration = .zero,
        jobs: JobDrainPolicy = .evict,
        waivers: [Waiver] = [],
        returnsNodes: Bool = true,
        replacementNode: String? = nil,
        deletesNodes: Bool = false,
        steers: Bool = false,
        rebalances: Bool = false,
        pace: NextWaveStartPolicy = .wave,
        maxOut: CountOrPercent? = nil,
        drainAhead: CountOrPercent? = nil,
        lastWave: Int? = nil,
        maxFailures: Int = 1,
        undoesFailures: Bool = false,
        haltsOnDrift: Bool = false,
        gates: HealthGatesByTrigger = HealthGatesByTrigger(),
        windows: MaintenanceWindowSchedule = MaintenanceWindowSchedule(),
        onWindowClose: MaintenanceWindowEndPolicy = .finish,
        expected: ExpectedDurations = ExpectedDurations(),
        timeouts: RunTimeouts = RunTimeouts()
    ) {
        self.waves = waves
        self.steps = steps
        self.nodesToPrepare = nodesToPrepare
        self.leader = leader
        self.undoableSteps = undoableSteps
        self.targetVersion = targetVersion
        self.defaultBudget = defaultBudget
        self.soak = soak
        self.jobs = jobs
        self.waivers = waivers
        self.returnsNodes = returnsNodes
        self.replacementNode = replacementNode
        self.deletesNodes = deletesNodes
        self.steers = steers
        self.rebalances = rebalances
        self.pace = pace
        self.maxOut = maxOut
        self.drainAhead = drainAhead
        self.lastWave = lastWave
        self.maxFailures = maxFailures
        self.undoesFailures = undoesFailures
        self.haltsOnDrift = haltsOnDrift
        self.gates = gates
        self.windows = windows
        self.onWindowClose = onWindowClose
        self.expected = expected
        self.timeouts = timeouts
    }
}

/// The options for checking that a node can start pods after its maintenance. The values depend on the orchestrator,
/// such as Kubernetes or Docker Swarm.
package struct PodStartCheckOptions: Hashable, Sendable {
    /// The time that a broken node needs to turn NotReady. It starts when the node agent, such as the kubelet, or the
    /// container runtime stops.
    package var notReadyDelay: Duration
    /// True if the run records what works before its first wave, and tests the first node with real pods.
    package var recordsBaseline = false
    /// True if this process connects to the pods on maintained nodes.
    package var checksConnections = false
    /// The user's choice of how long the first node is watched after its last step.
    package var firstNodeWatch: Duration?
    /// The time without that choice. It applies only if connections to pods have worked before the maintenance.
    package var defaultFirstNodeWatch = Duration.zero

    package init(notReadyDelay: Duration) { self.notReadyDelay = notReadyDelay }
}

/// Decides when the nodes of later waves start.
package enum NextWaveStartPolicy: String, Hashable, Sendable, Codable, CaseIterable {
    /// A wave starts when all nodes of the previous wave are back, and the workloads are as healthy as before.
    case wave
    /// A node may start before its wave, as soon as its drain is safe. Other nodes may still be in maintenance then.
    /// The limit on unavailable nodes still applies.
    case eager
}

extension RunStateMachineConfiguration {
    /// Shifts times such as the maintenance windows from the computer's clock to the run's clock. The two differ after
    /// the computer's clock was set back, because the run's clock never goes back.
    ///
    /// - Parameter lead: how far the run's clock is ahead.
    package func convertedToRunClock(aheadBy lead: Duration) -> RunStateMachineConfiguration {
        var spec = self
        spec.windows.clockOffset = lead
        for index in spec.waivers.indices { spec.waivers[index].expires = spec.waivers[index].expires + lead }
        return spec
    }
}

/// Decides what happens to nodes in maintenance when a maintenance window closes.
package enum MaintenanceWindowEndPolicy: String, Hashable, Sendable, Codable, CaseIterable {
    /// The nodes finish their maintenance.
    case finish
    /// The nodes stop after their current step, and continue in the next maintenance window.
    case pause
}

/// The expected maximum durations of the parts of a wave.
package struct ExpectedDurations: Hashable, Sendable {
    /// The time for the playbook on one node, plus the recovery of its workloads.
    package var maintenance: Duration
    package var round: Duration
    /// The measured maintenance time of individual nodes, which overrides `maintenance`.
    package var maintenanceByNode: [String: Duration]
    /// How long the last boot of each machine took. Empty if the playbook does not reboot.
    package var lastBootByNode: [String: Duration] = [:]

    package init(maintenance: Duration = .zero, round: Duration = .zero, maintenanceByNode: [String: Duration] = [:]) {
        self.maintenance = maintenance
        self.round = round
        self.maintenanceByNode = maintenanceByNode
    }
}

/// The timeouts of a run.
package struct RunTimeouts: Hashable, Sendable {
    /// The timeout for all pods to leave a node. If the node is removed permanently, they must also run elsewhere by
    /// then.
    package var drain: Duration
    /// The timeout for one pod to disappear after its eviction. If nil, only the drain timeout applies.
    package var pod: Duration?
    /// The timeout for a node to become Ready after its maintenance.
    package var nodeReady: Duration
    /// The timeout for workloads to become healthy after a wave. Also the timeout for the next wave to become safe to
    /// drain.
    package var recover: Duration

    package init(
        drain: Duration = .seconds(1800),
        pod: Duration? = nil,
        nodeReady: Duration = .seconds(600),
        recover: Duration = .seconds(900)
    ) {
        self.drain = drain
        self.pod = pod
        self.nodeReady = nodeReady
        self.recover = recover
    }
}
