package import ClusterModel
package import Planning

/// What the machine needs to know of a campaign before it begins.
package struct RunSpec: Hashable, Sendable {
    package var waves: [Wave]
    /// By which a node says that this run has cordoned it; nil takes every cordon that names somebody for its own.
    package var run: String?
    /// Names of the playbook's steps for each node.
    package var steps: [String: [String]]
    /// Nodes on which the playbook does something before any node leaves service.
    package var nodesToPrepare: Set<String>
    /// The node that brings the whole cluster to the new version: nothing goes on without it. Nil where there is none.
    package var leader: String?
    /// Of each node the steps that can be taken back, by their place among its steps.
    package var undoableSteps: [String: Set<Int>]
    /// The kubelet version each node must have afterwards, unless its wave names another; nil where it does not matter.
    package var targetVersion: Version?
    /// Holds workloads that have no budget of their own; nil sets no limit.
    package var defaultBudget: CountOrPercent?
    /// How long a canary wave is watched before the next one starts.
    package var soak: Duration
    /// What happens to the pods of Jobs on a node that is drained.
    package var jobs: JobPolicy
    /// Obstacles that the campaign goes on in spite of.
    package var waivers: [Waiver]
    /// False where the nodes leave for good: they are drained, and stay cordoned.
    package var returnsNodes: Bool
    /// The node that gets what people had given one that leaves for good, before its first pod leaves.
    package var replacementNode: String?
    /// The Node objects of nodes that leave for good are deleted in the end.
    package var deletesNodes: Bool
    /// Nodes still to come ask the scheduler to prefer others.
    package var steers: Bool
    /// After the last wave pods move from full nodes to emptier ones.
    package var rebalances: Bool
    /// When nodes of waves to come start.
    package var pace: NextWaveStartPolicy
    /// How many nodes may be out at once; nil leaves that to whoever proves the waves.
    package var maxOut: CountOrPercent?
    /// How many more may be drained meanwhile, at the eager pace; nil for none.
    package var drainAhead: CountOrPercent?
    /// How many pods may be on their way out at once, over all nodes; nil sets no limit.
    package var maxConcurrentEvictions: Int?
    /// The run ends after the wave of this number, whatever is still to come; nil where it carries out the whole plan.
    package var lastWave: Int?
    /// `evenkeel maintain` or the agent has started the run. It halts where another run would wait for the next window, so
    /// that they read clock, settings and orders again. It also ends although some nodes could not be prepared.
    package var isUnattended = false
    /// The run only finishes the nodes that are out of service, and then halts as if its window had closed.
    package var startsNoWave = false
    /// How many nodes must have failed before nothing new starts.
    package var maxFailures: Int
    /// A failed node's steps are taken back where they can be, and it returns to service; else it stays for inspection.
    package var undoesFailures: Bool
    /// Halts where the cluster is no longer as planned, in place of planning the rest anew.
    package var haltsOnDrift: Bool
    /// Names of the gates that stand before the first wave, before each wave, before a node's return, and at the end.
    package var gates: GateNames
    /// When waves may start.
    package var windows: WindowSchedule
    /// What becomes of nodes that are out when a window closes.
    package var onWindowClose: WindowClosePolicy
    /// How long a wave of one round is expected to take, and each further round; of matter for the windows only.
    package var expected: ExpectedDurations
    package var timeouts: RunTimeouts
    /// Nil if the run does not check that nodes start pods after their maintenance, as in a rehearsal.
    package var podCheck: PodStartCheckOptions?

    package init(
        waves: [Wave],
        steps: [String: [String]],
        nodesToPrepare: Set<String> = [],
        leader: String? = nil,
        undoableSteps: [String: Set<Int>] = [:],
        targetVersion: Version? = nil,
        defaultBudget: CountOrPercent? = .count(1),
        soak: Duration = .zero,
        jobs: JobPolicy = .evict,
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
        gates: GateNames = GateNames(),
        windows: WindowSchedule = WindowSchedule(),
        onWindowClose: WindowClosePolicy = .finish,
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

/// What the check that a node starts pods needs to know of the orchestrator.
package struct PodStartCheckOptions: Hashable, Sendable {
    /// How long a node can still be shown as Ready after its agent or its container runtime has stopped.
    package var notReadyDelay: Duration

    package init(notReadyDelay: Duration) { self.notReadyDelay = notReadyDelay }
}

/// When nodes of waves to come start.
package enum NextWaveStartPolicy: String, Hashable, Sendable, Codable, CaseIterable {
    /// Once all of the wave before are back, and its workloads as healthy as before it.
    case wave
    /// As soon as their own proof holds beside those that are out, and the limits allow.
    case eager
}

extension RunSpec {
    /// The same for a run whose time is ahead of the clock by so much: windows, waivers and what the cluster dates mean the clock.
    package func ahead(by lead: Duration) -> RunSpec {
        var spec = self
        spec.windows.clockOffset = lead
        for index in spec.waivers.indices { spec.waivers[index].expires = spec.waivers[index].expires + lead }
        return spec
    }
}

/// What becomes of nodes that are out when a maintenance window closes.
package enum WindowClosePolicy: String, Hashable, Sendable, Codable, CaseIterable {
    /// They are serviced to their end.
    case finish
    /// They stop after their present step, and go on in the next window.
    case pause
}

/// What a wave is expected to take at most.
package struct ExpectedDurations: Hashable, Sendable {
    /// What is done to a node, and the recovery of its workloads afterwards.
    package var maintenance: Duration
    package var round: Duration
    /// The same as `service` for nodes that were measured by themselves.
    package var maintenanceByNode: [String: Duration]

    package init(maintenance: Duration = .zero, round: Duration = .zero, maintenanceByNode: [String: Duration] = [:]) {
        self.maintenance = maintenance
        self.round = round
        self.maintenanceByNode = maintenanceByNode
    }
}

/// How long the cluster may take before the run halts.
package struct RunTimeouts: Hashable, Sendable {
    /// For all pods to have left a node, and to run elsewhere if it leaves for good.
    package var drain: Duration
    /// For one pod to be gone after it was told to; nil for as long as the drain may take.
    package var pod: Duration?
    /// For a node to be Ready after its service.
    package var nodeReady: Duration
    /// For the workloads to be healthy again after a wave, and for a wave's proof to hold.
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
