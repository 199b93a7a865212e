package import BackendAPI
import ClusterModel
package import Rollout
package import Support

/// Drives the rollout machine: writes each intent down, performs it through the ports, writes its outcome down.
package actor RunExecutor {
    let setup: RunSetup
    let control: any ClusterMaintenanceAPI
    /// Whether the cluster still answers; nil where it cannot go silent.
    let livenessCheck: (@Sendable () async throws -> Void)?
    let shell: any NodeShell
    let journal: any RunJournal
    var time: any WallClock
    let validator: any WaveValidator
    let store: (any RunStateStore)?
    let gates: (any GateChecker)?
    let nodeReplacement: (any NodeReplacementAPI)?
    let deadNodes: (any DeadNodeCleanupOperations)?
    let quorum: (any QuorumChecker)?
    let probePods: (any ProbePodAPI)?
    let switchOver: PrimarySwitchover?
    let report: @Sendable (RunUpdate) -> Void
    /// Returns once all that happens at this moment has been told, so that one decision covers it.
    private let waitForPendingInputs: @Sendable () async -> Void

    var stateMachine: RunStateMachine
    var healthSampler = HealthSampler()
    private var readiness = ReadinessTracker()
    var waitThrottle = WaitReportThrottle()
    private var conditions: MaintenanceConditions
    /// What the cluster keeps of the journal.
    var checkpoint = RunCheckpoint()
    var waits = CurrentWaits()
    /// Why the next step on a node does not begin yet.
    var stepWaits: [String: WaitDescription] = [:]
    /// Where the run stood when this process took it up.
    var start: RunStatus.SessionStart?
    nonisolated let steps = RunningStepTracker()
    var stateWriter: SharedRunStateWriter?
    /// Of the wave that waits for its proof.
    var failedProof: CachedWaveValidationFailure?
    /// Why that wave cannot start yet.
    var proofFailure: String?
    var hasReportedPreparation = false
    /// Pods that lead no more, by UID, whatever their labels still say.
    var formerPrimaries: Set<String> = []
    /// Nodes that the cluster has, as somebody was told.
    var knownNodes: Set<String>?
    var watchFreshness = WatchFreshness()
    var lease = RunLeaseState.held
    /// When the cluster was asked last and said that the lease is this run's.
    var leaseConfirmedAt = Instant(milliseconds: 0)
    /// Larger than that of every run that had the cluster before; nil where its backend keeps none.
    var token: Int64?
    /// What the journal calls its part in the run.
    var ownershipID: String?
    /// Runs before this one that are over, as the cluster knows.
    var endedRuns: [String] = []
    /// When the ticks are due that have been arranged, the next one first.
    private var ticks: [Instant] = []

    package init(
        _ setup: RunSetup,
        control: any ClusterMaintenanceAPI,
        livenessCheck: (@Sendable () async throws -> Void)? = nil,
        shell: any NodeShell,
        journal: any RunJournal,
        time: any WallClock,
        validator: any WaveValidator,
        store: (any RunStateStore)? = nil,
        gates: (any GateChecker)? = nil,
        nodeReplacement: (any NodeReplacementAPI)? = nil,
        deadNodes: (any DeadNodeCleanupOperations)? = nil,
        quorum: (any QuorumChecker)? = nil,
        probePods: (any ProbePodAPI)? = nil,
        switchOver: PrimarySwitchover? = nil,
        waitForPendingInputs: @escaping @Sendable () async -> Void = {},
        report: @escaping @Sendable (RunUpdate) -> Void
    ) {
        self.waitForPendingInputs = waitForPendingInputs
        self.setup = setup
        self.control = control
        self.livenessCheck = livenessCheck
        self.shell = shell
        self.journal = journal
        self.time = time
        self.validator = validator
        self.store = store
        self.gates = gates
        self.nodeReplacement = nodeReplacement
        self.deadNodes = deadNodes
        self.quorum = quorum
        self.probePods = probePods
        self.switchOver = switchOver
        self.report = report
        var spec = setup.spec
        spec.run = setup.run.id
        stateMachine = RunStateMachine(spec)
        conditions = MaintenanceConditions(of: setup.run.id)
    }

    private let inputQueue = InputQueue()
    /// Each Ctrl-C.
    let stop = StopSignal()
    /// Each time that a person wants the run to do without a node.
    let skips = StopSignal()
    /// How often that was so, by node.
    var skipRequests: [String: Int] = [:]
    /// Before a lease that somebody else has is asked for again.
    private static let leaseRetryDelay: Duration = .seconds(5)

    /// Runs to the end, or takes up a run that its journal knows already.
    ///
    /// - Throws: `ExecutionError` where another run has the cluster or the journal is not the latest, and what the ports throw.
    package func run() async throws -> RunConclusion {
        let past = try await journal.events(of: setup.run.id)
        try await refuseStaleJournal(past)
        try await takeLease()
        useMonotonicTime(after: past)
        if past.isEmpty {
            try await journal.begin(setup.run)
        } else {
            healthSampler = HealthSampler(after: try await journal.samples(of: setup.run.id))
        }
        ownershipID = try await journal.ownershipID(of: setup.run.id)
        for entry in past { applyToState(entry) }
        do {
            try await openStore(past)
            try await beginSession(isNew: past.isEmpty)
            let conclusion = try await drive()
            try await control.releaseLease(holder: setup.holder)
            return conclusion
        } catch let error as ExecutionError {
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

    /// The cluster does not answer any more, or not this run: what it has out is named, and a later process goes on.
    private func halt(because error: ClusterAPIError) async throws -> RunConclusion {
        let code: HaltCode = if case .unreachable = error { .clusterUnreachable } else { .other }
        try await recordEvent(.halted(reason: "\(error)", code: code))
        await tryOrLog { try await control.releaseLease(holder: setup.holder) }
        return .halted(reason: "\(error)")
    }

    /// The record's time never goes back. Windows and waivers are read by the clock all the same.
    private func useMonotonicTime(after past: [RecordedEvent]) {
        let steady = MonotonicRunClock(time, notBefore: past.map(\.at).max())
        time = steady
        stateMachine = RunStateMachine(stateMachine.spec.ahead(by: steady.ahead))
        if steady.ahead <= .seconds(60) { return }
        report(
            .notice(
                "the clock is \(DurationFormatter.text(steady.ahead)) behind the last entry of this run: new entries continue "
                    + "from that time, and maintenance windows follow the clock"
            )
        )
    }

    private func beginSession(isNew: Bool) async throws {
        if stateMachine.conclusion == .finished || stateMachine.conclusion == .aborted { return }
        if let session = setup.session { try await recordEvent(.takenUp(by: session)) }
        try await endEvacuations()
        if let (node, proof) = setup.poweredOffNode { try await recordEvent(.declaredOff(node: node, proof: proof)) }
        if setup.abortsRun {
            try await recordEvent(.aborting(by: setup.session?.user ?? setup.run.startedBy))
        } else if !isNew {
            try await recordEvent(.resumed)
        }
        for (node, reason) in setup.unreachableNodes.sorted(by: { $0.key < $1.key })
        where stateMachine.nodes[node]?.phase == .pending {
            try await recordEvent(.skipped(node: node, because: .unreachable(reason)))
        }
    }

    /// Asks the run to come to a safe halt.
    package nonisolated func interrupt() {
        inputQueue.put(.outcome([.interrupted], of: nil))
        stop.send()
    }

    /// Records who has asked the run to stop.
    package nonisolated func recordStopRequest(by source: StopRequestSource, who: String?) {
        inputQueue.put(.outcome([.stopRequested(by: source, who: who)], of: nil))
    }

    /// Asks a run that comes to its halt to stop after the present step of each node.
    package nonisolated func hurry() {
        inputQueue.put(.outcome([.hurried], of: nil))
        stop.send()
        control.cancelWaits()
    }

    /// Nodes that an abort left cordoned, each with the reason.
    package var nodesLeftCordoned: [(node: String, reason: String)] {
        stateMachine.nodes.sorted { $0.key < $1.key }.compactMap { name, progress in
            progress.isCordoned ? progress.remark.map { (name, $0) } : nil
        }
    }

    /// The gate that stopped the run, and why; nil where none did.
    package var failedGate: String? { stateMachine.failedGate }

    /// The run has ended after the wave that it was to end after.
    package var isDoneForNow: Bool { stateMachine.isDoneForNow }

    /// The run has ended its process until the next maintenance window.
    package var awaitsWindow: Bool { stateMachine.awaitsWindow }

    /// Nodes that this run keeps from the scheduler at present.
    package var cordonedNodes: [String] { stateMachine.cordonedNodes }

    // MARK: The loop

    /// What goes on beside the loop ends with it, and tells its errors by letters. A group that kept each effect's task until
    /// the end would need half a mebibyte for each node.
    private func drive() async throws -> RunConclusion {
        try await withDiscardingTaskGroup { group -> Result<RunConclusion, any Error> in
            group.addTask { await tryOrLog { try await self.watchCluster() } }
            group.addTask { await tryOrLog { try await self.renewLeaseRepeatedly() } }
            group.addTask { await tryOrLog { try await self.watchWaits() } }
            defer { group.cancelAll() }
            do { return .success(try await loop(in: &group)) } catch { return .failure(error) }
        }.get()
    }

    private func loop(in group: inout DiscardingTaskGroup) async throws -> RunConclusion {
        start = RunStatus.SessionStart(at: time.now, done: stateMachine.nodeCounts().done)
        var pending = stateMachine.handle(.tick, at: time.now)
        while true {
            let conclusion = try await start(pending, in: &group)
            report(.status(status()))
            if let conclusion { return conclusion }
            guard let inputs = await inputQueue.takeAll(after: waitForPendingInputs) else { throw CancellationError() }
            for input in inputs { try await handleInput(input) }
            if stateMachine.stopReason == nil, await journal.isLowOnSpace {
                try await recordEvent(
                    .drifted(reason: "the disk of the state folder is full: make room there, and go on")
                )
            }
            if livenessCheck != nil, watchFreshness.isStale(at: time.now) {
                // This machine has slept: what is overdue by its clock may have come long ago.
                pending = []
            } else if try await hasLease() {
                pending = stateMachine.handle(.tick, at: time.now)
            } else {
                pending = [.wake(at: time.now + Self.leaseRetryDelay)]
            }
        }
    }

    /// Gives every effect its task, and writes down what is to be written, until that leads to nothing more.
    ///
    /// - Returns: the machine's conclusion, once it has one.
    private func start(
        _ effects: [RunEffect],
        in group: inout DiscardingTaskGroup
    ) async throws -> RunConclusion? {
        var effects = effects
        while !effects.isEmpty {
            var hasRecorded = false
            for effect in effects {
                switch effect {
                case .record(let wanted):
                    let event = try await finalize(wanted)
                    if event != wanted { stateMachine.receive(.dropped(effect), at: time.now) }
                    try await recordEvent(event)
                    if case .held(let reason) = event { report(.waiting(.window(reason: reason), at: time.now)) }
                    if case .halted = wanted { try await reportMissingNodes() }
                    hasRecorded = true
                case .conclude(let conclusion): return stateMachine.conclusion ?? conclusion
                case .wake(let instant): scheduleTick(at: instant, in: &group)
                default:
                    if effect.isMutating { try await journal.recordIntent(effect, run: setup.run.id, at: time.now) }
                    group.addTask { await tryOrLog { try await self.performAndEnqueue(effect) } }
                }
            }
            effects = hasRecorded ? stateMachine.handle(.tick, at: time.now) : []
        }
        return stateMachine.conclusion
    }

    /// Unless one comes before that already.
    private func scheduleTick(at instant: Instant, in group: inout DiscardingTaskGroup) {
        if let next = ticks.first, next <= instant { return }
        ticks.insert(instant, at: 0)
        group.addTask { [time, inputQueue] in
            guard (try? await time.sleep(until: instant)) != nil else { return }
            inputQueue.put(.tick)
        }
    }

    private func handleInput(_ input: RunInput) async throws {
        switch input {
        case .tick: if !ticks.isEmpty { ticks.removeFirst() }
        case .upToDate: break
        case .probeWaits(let node, let reason):
            stateMachine.receive(.probeWaits(node: node, reason: reason), at: time.now)
        case .failed(let error): throw error
        case .snapshot(let cluster):
            waitThrottle.watchRestored()
            watchFreshness.begin(at: time.now)
            for node in cluster.nodes { reportIfNew(node) }
            if knownNodes == nil { conditions.begin(with: cluster) }
            knownNodes = Set(cluster.nodes.map(\.name))
            stateMachine.receive(.observed(cluster), at: time.now)
            for node in cluster.nodes { try await recordReadiness(of: node) }
        case .changed(let change):
            stateMachine.receive(.changed(change), at: time.now)
            guard case .node(let node) = change else { break }
            reportIfNew(node)
            try await recordReadiness(of: node)
        case .watchLost(let reason, let since):
            watchFreshness.end()
            stateMachine.receive(.watchLost(since: since), at: time.now)
            reportWait(.unreadable(reason: reason))
        case .outcome([], of: .prove(let wave)):
            stateMachine.receive(.unproven(wave: wave, reason: proofFailure), at: time.now)
        case .outcome([], of: .proveEarlyStart): stateMachine.receive(.noEarlyStart, at: time.now)
        case .outcome([], of: .some(let effect)): stateMachine.receive(.dropped(effect), at: time.now)
        case .outcome(let events, let effect):
            for event in events { try await recordEvent(event) }
            // Whatever came of it, it is over.
            if let effect { stateMachine.receive(.dropped(effect), at: time.now) }
        }
    }

    /// A node that joins while the campaign goes on is no part of it, and somebody should know.
    private func reportIfNew(_ node: Node) {
        guard let known = knownNodes, !known.contains(node.name) else { return }
        knownNodes?.insert(node.name)
        let version = node.kubeletVersion.map { " with kubelet \($0)" } ?? ""
        report(.notice("\(node.name) has joined the cluster\(version): it is not part of this run"))
    }

    private func recordReadiness(of node: Node) async throws {
        guard setup.isWatched else { return }
        let inMaintenance = stateMachine.nodes[node.name].map { $0.isCordoned && !$0.isUntouched } ?? false
        if let event = readiness.event(for: node, inMaintenance: inMaintenance) { try await recordEvent(event) }
    }

    /// The journal first, then the state, then whoever watches. Decides nothing: only the loop does.
    func recordEvent(_ event: RunEvent) async throws {
        let instant = time.now
        reportEviction(event, at: instant)
        try await journal.record(event, run: setup.run.id, at: instant)
        applyToState(RecordedEvent(at: instant, event: event))
        if setup.isWatched {
            let changes = conditions.apply(event, at: instant, in: stateMachine)
            if !changes.isEmpty { report(.conditions(changes)) }
        }
        try await saveSharedState(event, at: instant)
        if case .waveAdmitted = event { waitThrottle.waveBegan() }
        endWait(after: event)
        if case .skipWanted(let node, _) = event {
            skipRequests[node, default: 0] += 1
            skips.send()
        }
        report(.event(event, at: instant))
    }

    private func applyToState(_ entry: RecordedEvent) {
        if store != nil { checkpoint.add(entry, in: stateMachine.wave) }
        readiness.apply(entry.event)
        stateMachine.apply(entry.event, at: entry.at)
    }

    private func performAndEnqueue(_ effect: RunEffect) async throws {
        do {
            let events = try await perform(effect)
            inputQueue.put(.outcome(events, of: effect))
        } catch is CancellationError {
            throw CancellationError()
        } catch let error as ClusterAPIError {
            try await handleError(error, of: effect)
        } catch {
            inputQueue.put(.failed(error))
        }
    }

    nonisolated func enqueue(_ input: RunInput) { inputQueue.put(input) }
}

/// Whether a run has the cluster's lease.
enum RunLeaseState {
    case held, releasing, released
}
