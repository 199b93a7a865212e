package import BackendAPI
package import ClusterModel
import Config
import Planning
package import Rollout
package import Support

/// Executes a run by driving the run's state machine. The state machine requests actions (effects), such as a cordon or
/// an eviction. The executor writes each intended change to the journal, performs the action, and records the outcome.
package actor RunExecutor {
    let setup: RunExecutorConfiguration
    let control: any ClusterMaintenanceAPI
    let shell: any NodeShell
    let journal: any RunJournal
    var time: any WallClock
    let validator: any WaveValidator
    let store: (any RunStateStore)?
    let nodeReplacement: (any NodeReplacementAPI)?
    let deadNodes: (any DeadNodeCleanupOperations)?
    let checks: RunChecks
    let report: @Sendable (RunProgressUpdate) -> Void
    /// Waits until a burst of inputs is fully queued, so that the state machine decides once for all of them.
    private let waitForPendingInputs: @Sendable () async -> Void

    var stateMachine: RunStateMachine
    lazy var health = RunHealthLog(self)
    lazy var nodeChecks = NodeChecks(self, health: health)
    var clusterEventHandler: (@Sendable (ClusterWatchEvent, Instant) -> Void)?
    private var readiness = NodeReadyConditionTracker()
    var waitThrottle = WaitMessageThrottle()
    private var conditions: MaintenanceNodeConditionTracker
    /// A compact form of the run's events. It is stored in the cluster, so that another computer can continue the run.
    var checkpoint = RunCheckpoint()
    /// Since when the watch has been down. Nil while it works.
    var watchLostAt: Instant?
    /// The reason why the next playbook step cannot start yet, by node. Kept only in memory, so it is lost when the run
    /// is resumed.
    var stepWaits: [String: WaitDescription] = [:]
    /// The steps that wait for their next safety checks, by node or task. The end of the stream wakes a step.
    var waitingSteps: [String: AsyncStream<Void>.Continuation] = [:]
    /// How far the run had progressed at the moment when this Evenkeel process started or resumed it.
    var start: RunStatus.ProgressAtStartOrResume?
    nonisolated let steps = RunningStepTracker()
    var stateWriter: InClusterRunStateWriter?
    var unsaved = UnsavedRunEvents()
    /// The last failed validation of the next wave. Kept only in memory.
    var lastFailedValidation: LastFailedWaveSafetyCheck?
    /// Why the next wave failed its validation. Kept only in memory.
    var validationFailureReason: LocalizableMessage?
    var hasReportedPreparation = false
    /// The tasks whose preparation steps this process has run.
    var preparedTasks: Set<BetweenWavesTask> = []
    /// The UIDs of database pods that have handed their primary role over to another pod. Their labels might still mark
    /// them as primary. Kept only in memory.
    var formerPrimaries: Set<String> = []
    /// By UID: the evicted pods for which this process has not yet tried to complete a start-first move.
    var admittedEvictions: [String: PodID] = [:]
    var nextPods = NextPodAnswers()
    /// All nodes seen so far, used to detect nodes that join the cluster. Nil before the first snapshot.
    var knownNodes: Set<String>?
    var watchFreshness = WatchStalenessTracker()
    var lease = RunLease()
    /// An ID from the local journal that changes with each takeover of the run. If the cluster stores a different ID,
    /// another computer has taken over.
    var ownershipID: String?
    /// The IDs of earlier runs that have ended. Read from the run state that is stored in the cluster.
    var endedRuns: [String] = []
    /// The times when timers will wake the state machine, earliest first.
    private var ticks: [Instant] = []

    package init(
        _ setup: RunExecutorConfiguration,
        control: any ClusterMaintenanceAPI,
        shell: any NodeShell,
        journal: any RunJournal,
        time: any WallClock,
        validator: any WaveValidator,
        checks: RunChecks,
        store: (any RunStateStore)?,
        nodeReplacement: (any NodeReplacementAPI)?,
        deadNodes: (any DeadNodeCleanupOperations)?,
        waitForPendingInputs: @escaping @Sendable () async -> Void = {},
        report: @escaping @Sendable (RunProgressUpdate) -> Void
    ) {
        self.waitForPendingInputs = waitForPendingInputs
        self.setup = setup
        self.control = control
        self.shell = shell
        self.journal = journal
        self.time = time
        self.validator = validator
        self.store = store
        self.nodeReplacement = nodeReplacement
        self.deadNodes = deadNodes
        self.checks = checks
        self.report = report
        var spec = setup.spec
        spec.run = setup.run.id
        spec.hasBeforeDrain = setup.nodeCommands.beforeDrain != nil
        spec.hasAfterReturn = setup.nodeCommands.afterReturn != nil
        if case .made(let checker) = checks.connections, checker.api != nil { spec.podCheck?.checksConnections = true }
        stateMachine = RunStateMachine(spec)
        conditions = MaintenanceNodeConditionTracker(of: setup.run.id)
    }

    private let inputQueue = RunExecutorMessageQueue()
    /// Signals each request to stop, such as Ctrl-C.
    let stop = StopOrSkipRequestBroadcaster()
    /// Signals each request of a user to skip a node.
    let skips = StopOrSkipRequestBroadcaster()
    /// How often a user has asked to skip each node, by node name. Kept only in memory.
    var skipRequests: [String: Int] = [:]
    /// The delay before the next attempt to acquire a Lease that another run holds.
    private static let leaseRetryDelay: Duration = .seconds(5)

    /// Executes the run until it ends or halts. If the journal already has events of this run, the run is resumed.
    ///
    /// - Throws: `FatalRunError` if another run holds the Lease or the journal is outdated, and errors from the backend
    ///   and the journal.
    package func run() async throws -> RunFinalStatus {
        let past = try await journal.events(of: setup.run.id)
        try await refuseStaleJournal(past)
        try await takeLease()
        useMonotonicTime(after: past)
        if past.isEmpty {
            try await journal.begin(setup.run)
        } else {
            try await health.resume()
        }
        ownershipID = try await journal.ownershipID(of: setup.run.id)
        for entry in past { applyToState(entry) }
        do {
            try await openStore(past)
            try await beginSession(isNew: past.isEmpty)
            let conclusion = try await runMainLoop()
            do { try await control.releaseLease(holder: setup.holder) } catch let error as ClusterAPIError {
                report(.notice("the Lease cannot be released, and expires by itself: \(error)"))
            }
            return conclusion
        } catch let error as FatalRunError {
            if case .takenOver = error { await tryOrLog { try await control.releaseLease(holder: setup.holder) } }
            throw error
        } catch let error as ClusterAPIError {
            return try await halt(because: error)
        } catch {
            await tryOrLog { try await reportMissingNodes() }
            await tryOrLog { try await control.releaseLease(holder: setup.holder) }
            throw error
        }
    }

    /// Halts the run because the API is unreachable or refuses its requests. A later process can resume the run.
    private func halt(because error: ClusterAPIError) async throws -> RunFinalStatus {
        let code: HaltReasonCode = if case .unreachable = error { .clusterUnreachable } else { .other }
        try await recordEvent(.halted(reason: "\(error)", code: code))
        await tryOrLog { try await control.releaseLease(holder: setup.holder) }
        return .halted(reason: "\(error)")
    }

    /// Keeps the journal's timestamps from going backwards if the system clock is set back. Maintenance windows and
    /// expiry dates still use the system clock.
    private func useMonotonicTime(after past: [TimestampedRunEvent]) {
        let steady = MonotonicJournalClock(time, notBefore: past.map(\.at).max())
        time = steady
        stateMachine = RunStateMachine(stateMachine.run.spec.convertedToRunClock(aheadBy: steady.ahead))
        if steady.ahead <= .seconds(60) { return }
        report(
            .notice(
                "the clock is \(DurationFormatter.text(steady.ahead)) behind the last entry of this run: new entries continue "
                    + "from that time, and maintenance windows follow the clock"
            )
        )
    }

    private func beginSession(isNew: Bool) async throws {
        if stateMachine.run.conclusion == .finished || stateMachine.run.conclusion == .aborted { return }
        if let session = setup.session { try await recordEvent(.sessionStarted(by: session)) }
        let user = setup.session?.user ?? setup.run.startedBy
        if let node = setup.nodeToUndo ?? (setup.abortsRun ? nil : stateMachine.run.recorded.nodeWithInterruptedUndo) {
            return try await recordEvent(.undoRequested(node: node, by: user))
        }
        try await removeLeftoverOutOfServiceTaints()
        if let (node, proof) = setup.poweredOffNode {
            try await recordEvent(.declaredPoweredOff(node: node, evidence: proof))
        }
        if setup.abortsRun {
            try await recordEvent(.aborting(by: user))
            reportUnfinishedTasks()
        } else if !isNew {
            try await recordEvent(.resumed)
        }
        for (node, reason) in setup.unreachableNodes.sorted(by: { $0.key < $1.key })
        where stateMachine.run.nodes[node]?.phase == .pending {
            try await recordEvent(.skipped(node: node, because: .unreachable(reason)))
        }
        try await skipUnreachableMachines()
    }

    /// Asks the run to halt safely: the nodes that are in maintenance are finished first.
    package nonisolated func interrupt() {
        inputQueue.put(.outcome([.interrupted], of: nil))
        stop.send()
    }

    /// Records who has asked the run to stop.
    package nonisolated func recordStopRequest(by source: StopRequester, who: String?) {
        inputQueue.put(.outcome([.stopRequested(by: source, user: who)], of: nil))
    }

    /// Asks a run that is already stopping to halt sooner. Each node then completes only its current playbook step,
    /// instead of all its steps.
    package nonisolated func hurry() {
        inputQueue.put(.outcome([.quickStopRequested], of: nil))
        stop.send()
        control.cancelWaits()
    }

    /// The nodes that an abort left cordoned, each with the reason.
    package var nodesLeftCordoned: [(node: String, reason: LocalizableMessage)] {
        stateMachine.run.nodes.sorted { $0.key < $1.key }.compactMap { name, progress in
            progress.isCordoned ? progress.remark.map { (name, $0) } : nil
        }
    }

    /// The name of the gate (a configured health check) that stopped the run, with the reason. Nil if no gate stopped
    /// the run.
    package var failedGate: LocalizableMessage? { stateMachine.run.recorded.failedGate }

    package var recordedRun: RecordedRun { stateMachine.run.recorded }

    /// The nodes that this run has cordoned at present.
    package var cordonedNodes: [String] { stateMachine.run.recorded.cordonedNodes }

    // MARK: The loop

    /// Runs the main loop and its background tasks.
    ///
    /// A `DiscardingTaskGroup` frees finished tasks, which would otherwise cost 0.5 MiB for each node.
    private func runMainLoop() async throws -> RunFinalStatus {
        try await withDiscardingTaskGroup { group -> Result<RunFinalStatus, any Error> in
            group.addTask { await tryOrLog { try await self.watchCluster() } }
            group.addTask { await tryOrLog { try await self.renewLeaseRepeatedly() } }
            group.addTask { await tryOrLog { try await self.watchWaits() } }
            if let imagePulls = checks.images { group.addTask { await imagePulls.run() } }
            defer { group.cancelAll() }
            do { return .success(try await loop(in: &group)) } catch { return .failure(error) }
        }.get()
    }

    private func loop(in group: inout DiscardingTaskGroup) async throws -> RunFinalStatus {
        start = RunStatus.ProgressAtStartOrResume(at: time.now, done: stateMachine.run.nodeCounts.done)
        var pending = stateMachine.handle(.tick, at: time.now)
        while true {
            completeStartFirstMoves(in: &group)
            let conclusion = try await start(pending, in: &group)
            report(.status(status()))
            if let conclusion { return conclusion }
            if let due = unsaved.dueAt {
                if due <= time.now { try await saveUnsavedEvents() } else { scheduleTick(at: due, in: &group) }
            }
            try await pauseBetweenDecisions()
            guard let inputs = await inputQueue.takeAll(after: waitForPendingInputs) else { throw CancellationError() }
            for input in inputs { try await handleInput(input) }
            checkServerSpeed()
            if stateMachine.run.stopReason == nil, await journal.isLowOnSpace {
                try await recordEvent(
                    .drifted(reason: "the disk of the state folder is full: make room there, and go on")
                )
            }
            if checks.liveness != nil, watchFreshness.isStale(at: time.now) {
                // This computer might have been asleep, so decide nothing until the watch is up to date. Otherwise the
                // run could report a false timeout.
                pending = []
            } else if try await hasLease() {
                pending = stateMachine.handle(.tick, at: time.now)
            } else {
                pending = [.wake(at: time.now + Self.leaseRetryDelay)]
            }
        }
    }

    /// Executes what the state machine requests, such as evictions, until it requests nothing more.
    ///
    /// - Returns: how the run has ended or halted; nil while the run continues.
    private func start(
        _ effects: [RunEffect],
        in group: inout DiscardingTaskGroup
    ) async throws -> RunFinalStatus? {
        var effects = effects
        while !effects.isEmpty {
            var hasRecorded = false
            // With the records first, the actions that follow them share one write of the cluster's copy.
            for effect in isLarge ? effects.filter(\.isRecord) + effects.filter({ !$0.isRecord }) : effects {
                switch effect {
                case .record(let wanted):
                    let event = try await finalize(wanted)
                    if event != wanted { stateMachine.receive(.dropped(effect), at: time.now) }
                    try await recordEvent(event)
                    if case .nodeStartsPaused(let reason) = event {
                        report(.waiting(.window(reason: reason), at: time.now))
                    }
                    if case .halted = wanted { try await reportMissingNodes() }
                    hasRecorded = true
                case .conclude(let conclusion): return stateMachine.run.conclusion ?? conclusion
                case .recheckPermission(let name): waitingSteps.removeValue(forKey: name)?.finish()
                case .wake(let instant): scheduleTick(at: instant, in: &group)
                default:
                    if unsaved.mustBeSaved(before: effect) { try await saveUnsavedEvents() }
                    if effect.isMutating, stateMachine.run.attempts(of: effect) == nil {
                        try await journal.recordIntent(effect, run: setup.run.id, at: time.now)
                    }
                    group.addTask { await tryOrLog { try await self.performAndEnqueue(effect) } }
                }
            }
            effects = hasRecorded ? stateMachine.handle(.tick, at: time.now) : []
        }
        return stateMachine.run.conclusion
    }

    /// Sets a timer that wakes the state machine at `instant`, unless an earlier timer is already set.
    private func scheduleTick(at instant: Instant, in group: inout DiscardingTaskGroup) {
        if let next = ticks.first, next <= instant { return }
        ticks.insert(instant, at: 0)
        group.addTask { [time, inputQueue] in
            guard (try? await time.sleep(until: instant)) != nil else { return }
            inputQueue.put(.tick)
        }
    }

    private func handleInput(_ input: RunExecutorMessage) async throws {
        switch input {
        case .tick: if !ticks.isEmpty { ticks.removeFirst() }
        case .upToDate: break
        case .attemptFailed(let effect, let attempt):
            stateMachine.receive(.attemptFailed(effect, attempt), at: time.now)
            reportWait(after: attempt, of: effect)
        case .failed(let error): throw error
        case .snapshot(let cluster):
            waitThrottle.watchRestored()
            watchLostAt = nil
            watchFreshness.begin(at: time.now)
            for node in cluster.nodes { reportIfNew(node) }
            if knownNodes == nil { conditions.begin(with: cluster) }
            knownNodes = Set(cluster.nodes.map(\.name))
            stateMachine.receive(.observed(cluster), at: time.now)
            for node in cluster.nodes { try await recordReadiness(of: node) }
        case .changed(let change):
            stateMachine.receive(.clusterChanged(change), at: time.now)
            guard case .node(let node) = change else { break }
            reportIfNew(node)
            try await recordReadiness(of: node)
        case .watchLost(let reason, let since):
            watchFreshness.end()
            stateMachine.receive(.watchLost(since: since), at: time.now)
            watchLostAt = watchLostAt ?? since
            reportWait(.watchLost(reason: reason, since: watchLostAt))
        case .outcome([], of: .validateWave(let wave)):
            stateMachine.receive(.validationFailed(wave: wave, reason: validationFailureReason), at: time.now)
        case .outcome([], of: .validateEarlyStart): stateMachine.receive(.noEarlyStart, at: time.now)
        case .outcome([], of: .some(let effect)): stateMachine.receive(.dropped(effect), at: time.now)
        case .outcome(let events, let effect):
            for event in events { try await recordEvent(event) }
            // Notify the state machine that this action (effect) is no longer in progress, whether it succeeded or
            // failed.
            if let effect { stateMachine.receive(.dropped(effect), at: time.now) }
        }
    }

    /// Reports a node that has joined the cluster during the run. Such a node is not part of the plan.
    private func reportIfNew(_ node: Node) {
        guard let known = knownNodes, !known.contains(node.name) else { return }
        knownNodes?.insert(node.name)
        let version = node.kubeletVersion.map { " with kubelet \($0)" } ?? ""
        report(.notice("\(node.name) has joined the cluster\(version): it is not part of this run"))
    }

    private func recordReadiness(of node: Node) async throws {
        guard setup.showsWaitReasons else { return }
        let inMaintenance = stateMachine.run.nodes[node.name].map { $0.isCordoned && !$0.isUntouched } ?? false
        if let event = readiness.event(for: node, inMaintenance: inMaintenance) { try await recordEvent(event) }
    }

    /// Writes an event to the journal, applies it to the state machine, and reports it. Only the main loop starts the
    /// resulting actions.
    func recordEvent(_ event: RunEvent) async throws {
        let instant = time.now
        reportEviction(event, at: instant)
        try await journal.record(event, run: setup.run.id, at: instant)
        applyToState(TimestampedRunEvent(at: instant, event: event))
        if setup.showsWaitReasons {
            let changes = conditions.apply(event, at: instant, in: stateMachine.run.recorded)
            if !changes.isEmpty { report(.conditions(changes)) }
        }
        try await saveSharedState(event, at: instant)
        if case .waveAdmitted = event { waitThrottle.waveBegan() }
        endWait(after: event)
        if case .skipRequested(let node, _, _) = event {
            skipRequests[node, default: 0] += 1
            skips.send()
        }
        report(.event(event, at: instant))
    }

    private func applyToState(_ entry: TimestampedRunEvent) {
        if store != nil { checkpoint.add(entry, to: stateMachine.run.recorded) }
        readiness.apply(entry.event)
        trackAdmittedEviction(entry.event)
        stateMachine.apply(entry.event, at: entry.at)
    }

    private func performAndEnqueue(_ effect: RunEffect) async throws {
        do {
            let events = try await perform(effect)
            inputQueue.put(.outcome(events, of: effect))
        } catch is CancellationError {
            throw CancellationError()
        } catch let attempt as FailedAttempt {
            inputQueue.put(.attemptFailed(effect, attempt))
        } catch let error as ClusterAPIError {
            try await handleError(error, of: effect)
        } catch {
            inputQueue.put(.failed(error))
        }
    }

    var view: RunView { stateMachine.run }

    func receive(_ fact: RunInput) { stateMachine.receive(fact, at: time.now) }

    nonisolated func enqueue(_ input: RunExecutorMessage) { inputQueue.put(input) }
}

extension RunEffect {
    fileprivate var isRecord: Bool { if case .record = self { true } else { false } }
}
