package import ClusterModel
package import PlanModel

/// The state of a run that its journal restores. It knows neither the live cluster nor the present time.
package struct RecordedRun: Sendable {
    package internal(set) var spec: RunStateMachineConfiguration
    package internal(set) var nodes: [String: NodeProgress]
    /// The index of the current wave, or of the next one between waves. Equals the number of waves when all are done.
    package internal(set) var waveIndex = 0
    /// The number of healthy pods of each workload at the start of the current wave.
    package internal(set) var healthyPodsAtWaveStart: [WorkloadID: Int] = [:]
    /// For each workload: how many evicted pods stay Pending until their old node is uncordoned.
    package internal(set) var waitingForNode: [WorkloadID: Int] = [:]
    package internal(set) var ownerHealthBefore = RecordedOwnerHealth()
    /// Nil until the run has recorded what works before the maintenance.
    package internal(set) var baseline: RunBaseline?
    /// What each node had in use and offered before its latest maintenance.
    package internal(set) var nodeBaselines: [String: NodeBaseline] = [:]
    /// The nodes for which each check was not made. Nil stands for the whole run.
    package internal(set) var skippedChecks: [SkippedCheck: Set<String?>] = [:]
    /// The last thing that each node has shown about the in-place method.
    var inPlaceProofs: [String: InPlaceProof.Step] = [:]
    var ahead = AheadProof()
    package internal(set) var kexec = KexecProof()
    /// The pods that have restarted on maintained nodes, by UID.
    var restarts: [String: PodRestarts] = [:]
    /// When a node that had failed last passed its checks. Only a later step can test the playbook.
    var lastRepairAt: Instant?
    /// The last node that has needed a control. See `suspicion`.
    var suspectedNode: String?
    /// How many controls have cleared a node.
    var clearances = 0
    /// The failed node whose steps this process undoes at a user's request.
    var nodeToUndo: String?
    /// The machines that have a record from before their steps, and have not passed the comparison with it.
    package internal(set) var machinesToCompare: Set<String> = []
    /// For each machine that was reset, the boot ID from before that reboot. A reboot gets only one reset.
    package internal(set) var resets: [String: String] = [:]
    package internal(set) var nodeCommands: [String: NodeCommandProgress] = [:]
    /// The end of the observation period after a canary wave. The next wave waits until then.
    package internal(set) var soakEnd: Instant?
    /// For each target version: the number of nodes in the plan's canary waves. A canary wave is a small wave that
    /// tests the playbook first.
    let canarySizes: [Version?: Int]
    /// The first node of the plan, whatever the run has reordered since.
    let firstPlannedNode: String?
    package internal(set) var isAdmitted = false
    /// The nodes whose preparation steps are done.
    package internal(set) var preparedNodes: Set<String> = []
    /// The nodes with Evenkeel's `PreferNoSchedule` taint, which marks them as awaiting maintenance. While
    /// `areTaintsConfirmed` is false, some taints might still be missing.
    package internal(set) var taintedNodes: Set<String> = []
    var areTaintsConfirmed = true
    /// The reason why the run is stopping. While it is set, no further node starts its maintenance.
    package internal(set) var stopReason: LocalizableMessage?
    /// True if the run is stopping because a stop was requested, and not because something failed.
    package internal(set) var stopsOnRequest = false
    /// True if the run was asked to stop without finishing the playbook on its nodes.
    package internal(set) var stopsAfterCurrentStep = false
    /// True if the run is being aborted.
    package internal(set) var isAborting = false
    /// The name and the failure reason of the user-defined health check that stopped the run.
    package internal(set) var failedGate: LocalizableMessage?
    /// The time of the last event about a node of the current wave, such as a cordon or an eviction.
    var lastNodeEventAt: Instant?
    /// The last time at which the current wave has evicted a pod, or might have done so.
    var lastEvictionOfWaveAt: Instant?
    /// The last reported reason why the current wave has to wait.
    package internal(set) var pauseReason: LocalizableMessage?
    package internal(set) var conclusion: RunFinalStatus?
    /// The machine-readable reason why the run last halted.
    package internal(set) var haltCode: HaltReasonCode?
    /// The progress of moving pods to emptier nodes after the last wave.
    var rebalanceProgress = RebalanceProgress()
    /// The progress of the work between the waves.
    var taskProgress: [BetweenWavesTask: BetweenWavesTaskProgress] = [:]
    /// How often the run has reordered or replanned its remaining waves since it last started a wave. Resuming the run
    /// resets the count.
    var replanCount = 0
    /// Tracks the maintained nodes that have not started a pod yet.
    var podStartTracker = PodStartTracker()
    /// For each cordoned node: when its first drain ended.
    var drainedAt: [String: Instant] = [:]
    /// For each node that is skipped for the rest of the run: the user who asked for it.
    var permanentSkips: [String: String] = [:]
    /// See ``RunStartOrResumeRecord/requiredNodes``.
    package internal(set) var requiredNodes: Set<String>?
    /// The kind of each machine, and the updates that it gets. Nil if no session has recorded them.
    package internal(set) var changes: PlannedChanges?
    /// The pods that the run has evicted, by node.
    var evictedPods: [String: [EvictedPod]] = [:]
    /// The pending nodes that a user has asked to skip until the next resume, with the reasons.
    var requestedSkips: [String: NodeSkipReason] = [:]

    init(_ spec: RunStateMachineConfiguration) {
        self.spec = spec
        firstPlannedNode = spec.waves.first?.nodes.first
        canarySizes = spec.waves.filter(\.isCanary).reduce(into: [:]) {
            $0[$1.version, default: 0] += $1.nodes.count
        }
        nodes = Dictionary(
            spec.waves.flatMap(\.nodes).map { ($0, NodeProgress(stepCount: spec.steps[$0]?.count ?? 0)) },
            uniquingKeysWith: { first, _ in first }
        )
    }

    /// Nil when all waves are done.
    package var currentWave: Wave? { waveIndex < spec.waves.count ? spec.waves[waveIndex] : nil }

    /// Why the run holds all nodes as if it were stopping, until a control has ended. Nil if none is due.
    var suspicion: LocalizableMessage? {
        guard let node = suspectedNode, let failure = nodes[node]?.failure, failure.isProvisional else { return nil }
        return "\(node): \(failure.reason)"
    }

    /// The numbers of the current wave and of the last wave. They are equal when all waves are done.
    ///
    /// Wave numbers can have gaps, because a wave is removed if all its nodes were maintained early.
    package var waveNumbers: (present: Int, last: Int) {
        let last = spec.waves.last?.number ?? 0
        return (currentWave?.number ?? last, last)
    }

    /// The current wave, without its already validated nodes. Validation checks that a drain is safe.
    package var waveToValidate: Wave? {
        guard var currentWave else { return nil }
        currentWave.nodes = currentWave.nodes.filter {
            nodes[$0]?.phase == .pending || nodes[$0]?.needsDrainValidation == true
        }
        return currentWave
    }

    /// The nodes that the run has cordoned, or might have cordoned, and has not uncordoned.
    package var cordonedNodes: [String] { nodes.filter(\.value.needsUncordon).map(\.key).sorted() }

    /// True if pods that the current wave has evicted may still lack their replacements. That also holds for a while
    /// after a pause has uncordoned their nodes.
    package func mayAwaitReplacements(at now: Instant) -> Bool {
        hasUnfinishedCordons || lastEvictionOfWaveAt.map { now.since($0) < spec.timeouts.recover } == true
    }

    /// True if a node of the current wave is cordoned, or about to be.
    package var hasBegunWave: Bool { currentWave.map(hasBegun) ?? false }

    func hasBegun(_ wave: Wave) -> Bool {
        wave.nodes.contains {
            nodes[$0].map { $0.isCordoned && $0.phase != .skipped || $0.phase == .admitted } ?? false
        }
    }

    /// Returns the nodes of the wave that have completed their maintenance. Skipped and failed nodes are left out,
    /// because they do not show that the playbook works.
    func maintainedNodes(of wave: Wave) -> [String] {
        wave.nodes.filter { [.returned, .recovered].contains(nodes[$0]?.phase) }
    }

    /// What the machines have tested that were changed and have passed without a failure. Nil if the journal does not tell.
    package var testedChanges: ChangesByKind? {
        let passed = nodes.filter { _, progress in
            [.returned, .recovered].contains(progress.phase) && !progress.changedSteps.isEmpty && !progress.hasFailed
        }
        let machines = spec.tasks.filter { progress(of: $0).startedAt != nil && !remainingTasks.contains($0) }
        return changes?.byKind(of: passed.keys + machines.compactMap(\.machine?.name))
    }

    /// Changes the facts about a node, and notes the time if that begins a new phase.
    mutating func update(_ node: String, at instant: Instant, _ change: (inout NodeProgress) -> Void) {
        guard let index = nodes.index(forKey: node) else { return }
        let (phase, since) = (nodes.values[index].phase, nodes.values[index].phaseStartedAt)
        change(&nodes.values[index])
        nodes.values[index].phaseStartedAt = nodes.values[index].phase == phase ? since : instant
    }
}
