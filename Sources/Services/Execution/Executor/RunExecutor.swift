package import BackendAPI
package import ClusterModel
import Config
package import NodeAPI
import PlanModel
package import Rollout
package import Support

/// The main loop of a run. The state machine requests actions (effects), such as a cordon or an eviction. The loop writes
/// each intended change to the journal, lets a ``RunPart`` perform the action, and records the outcome.
package actor RunExecutor {
    let setup: RunExecutorConfiguration
    let ports: RunPorts
    /// Signals each request to stop, such as Ctrl-C.
    let stop = StopOrSkipRequestBroadcaster()
    let steps = RunningStepTracker()
    private(set) var time: any WallClock
    private var stateMachine: RunStateMachine
    private lazy var parts = RunParts(self)
    private lazy var performer = EffectPerformer(self, parts: parts)
    private let inputQueue = RunExecutorMessageQueue()
    /// Waits until a burst of inputs is fully queued, so that the state machine decides once for all of them.
    private let waitForPendingInputs: @Sendable () async -> Void
    /// The times when timers will wake the state machine, earliest first.
    private var ticks: [Instant] = []

    /// The delay before the next attempt to acquire a Lease that another run holds.
    private static let leaseRetryDelay: Duration = .seconds(5)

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
        (self.setup, self.time, self.waitForPendingInputs) = (setup, time, waitForPendingInputs)
        ports = RunPorts(
            control: control,
            shell: shell,
            journal: journal,
            validator: validator,
            checks: checks,
            store: store,
            nodeReplacement: nodeReplacement,
            deadNodes: deadNodes,
            report: report
        )
        var spec = setup.spec
        spec.run = setup.run.id
        spec.hasBeforeDrain = setup.nodeCommands.beforeDrain != nil
        spec.hasAfterReturn = setup.nodeCommands.afterReturn != nil
        if checks.connections.obstacleForPods == nil { spec.podCheck?.checksConnections = true }
        stateMachine = RunStateMachine(spec)
    }

    /// Executes the run until it ends or halts. If the journal already has events of this run, the run is resumed.
    ///
    /// - Throws: `FatalRunError` if another run holds the Lease or the journal is outdated, and errors from the backend
    ///   and the journal.
    package func run() async throws -> RunFinalStatus {
        let past = try await ports.journal.events(of: setup.run.id)
        try await parts.copy.refuseStaleJournal(past)
        try await parts.lease.takeLease()
        useMonotonicTime(after: past)
        if past.isEmpty { try await ports.journal.begin(setup.run) } else { try await parts.health.resume() }
        try await parts.copy.readOwnership()
        for entry in past { await applyToState(entry) }
        do {
            try await parts.copy.open(after: past)
            try await beginSession(isNew: past.isEmpty)
            let conclusion = try await runMainLoop()
            do { try await releaseLease() } catch let error as ClusterAPIError {
                ports.report(.notice("could not release the Lease, so it will expire on its own: \(error)"))
            }
            return conclusion
        } catch let error as FatalRunError {
            if case .takenOver = error { await tryOrLog { try await releaseLease() } }
            throw error
        } catch let error as ClusterAPIError {
            let isUnreachable = if case .unreachable = error { true } else { false }
            try await recordEvent(ProcessVerdict.halt(afterAPIError: error.description, isUnreachable: isUnreachable))
            await tryOrLog { try await releaseLease() }
            guard let conclusion = view.conclusion else { throw error }
            return conclusion
        } catch {
            await tryOrLog { try await parts.inquirer.reportMissingNodes() }
            await tryOrLog { try await releaseLease() }
            throw error
        }
    }

    private func releaseLease() async throws { try await ports.control.releaseLease(holder: setup.holder) }

    /// Keeps the journal's timestamps from going backwards if the system clock is set back. Maintenance windows and
    /// expiry dates still use the system clock.
    private func useMonotonicTime(after past: [TimestampedRunEvent]) {
        let steady = MonotonicJournalClock(time, notBefore: past.map(\.at).max())
        time = steady
        stateMachine = RunStateMachine(view.spec.convertedToRunClock(aheadBy: steady.ahead))
        if steady.ahead <= .seconds(60) { return }
        ports.report(
            .notice(
                "the system clock is \(DurationFormatter.text(steady.ahead)) earlier than this run's last journal "
                    + "entry, so check the clock. New entries are shifted forward by that amount to stay in order, "
                    + "but maintenance windows are not adjusted"
            )
        )
    }

    private func beginSession(isNew: Bool) async throws {
        if view.conclusion == .finished || view.conclusion == .aborted { return }
        if let session = setup.session { try await recordEvent(.sessionStarted(by: session)) }
        let user = setup.session?.user ?? setup.run.startedBy
        if let node = setup.nodeToUndo ?? (setup.abortsRun ? nil : view.recorded.nodeWithInterruptedUndo) {
            if let failure = ProcessVerdict.failure(beforeUndoOf: node, in: view) { try await recordEvent(failure) }
            return try await recordEvent(.undoRequested(node: node, by: user))
        }
        try await parts.removals.removeLeftoverOutOfServiceTaints()
        if let (node, proof) = setup.poweredOffNode {
            try await recordEvent(.declaredPoweredOff(node: node, evidence: proof))
        }
        if setup.abortsRun {
            try await recordEvent(.aborting(by: user))
            await parts.tasks.reportUnfinishedTasks()
        } else if !isNew {
            try await recordEvent(.resumed)
        }
        for skip in ProcessVerdict.skips(of: setup.unreachableNodes, in: view) { try await recordEvent(skip) }
    }

    // MARK: Requests and questions from outside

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
        ports.control.cancelWaits()
    }

    /// The nodes that an abort left cordoned, each with the reason.
    package var nodesLeftCordoned: [(node: String, reason: LocalizableMessage)] {
        view.nodes.sorted { $0.key < $1.key }.compactMap { name, progress in
            progress.isCordoned ? progress.remark.map { (name, $0) } : nil
        }
    }

    /// The name of the gate (a configured health check) that stopped the run, with the reason. Nil if no gate stopped
    /// the run.
    package var failedGate: LocalizableMessage? { view.recorded.failedGate }

    package var recordedRun: RecordedRun { view.recorded }

    /// The nodes that this run has cordoned at present.
    package var cordonedNodes: [String] { view.recorded.cordonedNodes }

    /// The failure message of each failed node.
    package var failures: [String: LocalizableMessage] { view.nodes.compactMapValues { $0.failure?.reason } }

    /// The output so far of each playbook step that is running, by the name of its node or task.
    package nonisolated var runningStepOutputs: [String: RunningStepOutput] { steps.outputs }

    package func status() async -> RunStatus { await parts.progress.status() }

    /// Makes the run skip the node, and terminates its playbook script. The other nodes continue.
    ///
    /// - Parameter who: the user, as `USER@HOST`.
    package func skip(_ node: String, by who: String) {
        enqueue(.outcome([view.recorded.skipRequest(for: node, by: who)], of: nil))
    }

    package func isSkipPermanent(_ node: String) -> Bool { view.recorded.isSkipPermanent(node) }

    /// Lets the run obey freezes that were written into the settings after its start.
    package func add(_ freezes: [MaintenanceFreeze]) {
        if stateMachine.add(freezes) { enqueue(.outcome([], of: nil)) }
    }

    /// Passes every event of the run's watch to `handler` too, so that no second watch is needed.
    package func forwardClusterEvents(to handler: @escaping @Sendable (ClusterWatchEvent, Instant) -> Void) async {
        await parts.watch.forwardEvents(to: handler)
    }

    // MARK: The loop

    /// Runs the main loop and its background tasks.
    ///
    /// A `DiscardingTaskGroup` frees finished tasks, which would otherwise cost 0.5 MiB for each node.
    private func runMainLoop() async throws -> RunFinalStatus {
        try await withDiscardingTaskGroup { [parts] group -> Result<RunFinalStatus, any Error> in
            group.addTask { await tryOrLog { try await parts.watch.watchCluster() } }
            group.addTask { await tryOrLog { try await parts.lease.renewLeaseRepeatedly() } }
            group.addTask { await tryOrLog { try await parts.progress.watchWaits() } }
            if let imagePulls = ports.checks.images { group.addTask { await imagePulls.run() } }
            defer { group.cancelAll() }
            do { return .success(try await loop(in: &group)) } catch { return .failure(error) }
        }.get()
    }

    private func loop(in group: inout DiscardingTaskGroup) async throws -> RunFinalStatus {
        await parts.progress.begin()
        var pending = stateMachine.handle(.tick, at: time.now)
        while true {
            for move in await parts.evictions.takeMovesToComplete() { group.addTask { await move() } }
            let conclusion = try await start(pending, in: &group)
            ports.report(.status(await status()))
            if let conclusion { return conclusion }
            if let due = await parts.copy.unsaved.dueAt {
                if due <= time.now {
                    try await parts.copy.saveUnsavedEvents()
                } else {
                    scheduleTick(at: due, in: &group)
                }
            }
            if await parts.copy.isOfLargeRun {
                // Let inputs collect. A decision looks at all nodes that are out, so more of them mean fewer decisions.
                try await time.sleep(until: time.now + .milliseconds(min(500, 5 * view.nodeCounts.unavailable)))
            }
            guard let inputs = await inputQueue.takeAll(after: waitForPendingInputs) else { throw CancellationError() }
            for input in inputs { try await handleInput(input) }
            pending = try await nextEffects()
        }
    }

    private func nextEffects() async throws -> [RunEffect] {
        if ports.control.isSlow {
            receive(.serverIsSlow)
            await parts.progress.reportWait(.run(reason: RunView.slowServerReason, until: nil))
        }
        if view.stopReason == nil, await ports.journal.isLowOnSpace {
            try await recordEvent(ProcessVerdict.afterFullDisk)
        }
        // This computer might have been asleep, so decide nothing until the watch is up to date. Otherwise the run could
        // report a false timeout.
        if await parts.watch.isStale() { return [] }
        guard try await parts.lease.hasLease() else { return [.wake(at: time.now + Self.leaseRetryDelay)] }
        return stateMachine.handle(.tick, at: time.now)
    }

    /// Executes what the state machine requests, such as evictions, until it requests nothing more.
    ///
    /// - Returns: how the run has ended or halted; nil while the run continues.
    private func start(_ effects: [RunEffect], in group: inout DiscardingTaskGroup) async throws -> RunFinalStatus? {
        var effects = effects
        while !effects.isEmpty {
            // With the records first, the actions that follow them share one write of the cluster's copy.
            if await parts.copy.isOfLargeRun { effects = effects.filter(\.isRecord) + effects.filter { !$0.isRecord } }
            for effect in effects {
                switch effect {
                case .record(let event):
                    try await recordEvent(event)
                    if case .nodeStartsPaused(let reason) = event {
                        ports.report(.waiting(.window(reason: reason), at: time.now))
                    }
                case .inquire(let event): try await inquire(before: event)
                case .conclude(let conclusion): return view.conclusion ?? conclusion
                case .recheckPermission(let name): await parts.guards.wakeStep(on: name)
                case .wake(let instant): scheduleTick(at: instant, in: &group)
                default:
                    if await parts.copy.unsaved.mustBeSaved(before: effect) { try await parts.copy.saveUnsavedEvents() }
                    if effect.isMutating, view.attempts(of: effect) == nil {
                        try await ports.journal.recordIntent(effect, run: setup.run.id, at: time.now)
                    }
                    group.addTask { [performer] in await tryOrLog { try await performer.start(effect) } }
                }
            }
            effects = effects.contains(where: \.isRecord) ? stateMachine.handle(.tick, at: time.now) : []
        }
        return view.conclusion
    }

    private func inquire(before event: RunEvent) async throws {
        let inquiry = Inquiry(before: event, in: view)
        let answers = try await parts.inquirer.answer(inquiry)
        receive(.dropped(.record(event)))
        for event in inquiry.events(given: answers) { try await recordEvent(event) }
        if case .halted = event { try await parts.inquirer.reportMissingNodes() }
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
            receive(.attemptFailed(effect, attempt))
            await parts.progress.reportWait(after: attempt, of: effect)
        case .failed(let error): throw error
        case .snapshot(let cluster):
            await parts.progress.didReceive(cluster)
            receive(.observed(cluster))
            try await parts.watch.didReceive(cluster)
        case .changed(let change):
            receive(.clusterChanged(change))
            if case .node(let node) = change { try await parts.watch.didReceive(node) }
        case .watchLost(let reason, let since):
            await parts.watch.didLoseWatch()
            receive(.watchLost(since: since))
            await parts.progress.reportLostAPI(reason, since: since)
        case .validationFailed(let wave, let reason): receive(.validationFailed(wave: wave, reason: reason))
        case .outcome([], of: .validateWave(let wave)): receive(.validationFailed(wave: wave))
        case .outcome([], of: .validateEarlyStart): receive(.noEarlyStart)
        case .outcome(let events, let effect):
            for event in events { try await recordEvent(event) }
            // The action is no longer in progress, whether it succeeded or failed.
            if let effect { receive(.dropped(effect)) }
        }
    }

    private func applyToState(_ entry: TimestampedRunEvent) async {
        await parts.copy.add(entry)
        await parts.watch.apply(entry.event)
        await parts.evictions.apply(entry.event)
        stateMachine.apply(entry.event, at: entry.at)
    }

    // MARK: For the parts

    var view: RunView { stateMachine.run }

    func receive(_ fact: RunInput) { stateMachine.receive(fact, at: time.now) }

    /// Writes an event to the journal, applies it to the state machine, and reports it. Only the main loop starts the
    /// resulting actions.
    func recordEvent(_ event: RunEvent) async throws {
        let instant = time.now
        await parts.progress.reportEviction(event, at: instant)
        try await ports.journal.record(event, run: setup.run.id, at: instant)
        await applyToState(TimestampedRunEvent(at: instant, event: event))
        await parts.progress.reportConditions(after: event, at: instant)
        try await parts.copy.saveSharedState(event, at: instant)
        await parts.scripts.apply(event)
        await parts.progress.reportRecorded(event, at: instant)
    }

    nonisolated func enqueue(_ input: RunExecutorMessage) { inputQueue.put(input) }
}

extension RunEffect {
    fileprivate var isRecord: Bool {
        switch self {
        case .record, .inquire: true
        default: false
        }
    }
}
