package import BackendAPI
import ClusterModel
package import Rollout
package import Support

/// Drives the rollout machine: writes each intent down, performs it through the ports, writes its outcome down.
package actor RunExecutor {
    let setup: RunSetup
    let control: any ClusterMaintenanceAPI
    /// Whether the cluster still answers; nil where it cannot go silent.
    let ask: (@Sendable () async throws -> Void)?
    let shell: any NodeShell
    let journal: any RunJournal
    var time: any WallClock
    let judge: any WaveValidator
    let store: (any RunStateStore)?
    let gates: (any GateChecker)?
    let register: (any NodeReplacementAPI)?
    let deadNodes: (any DeadNodeCleanupOperations)?
    let quorum: (any QuorumChecker)?
    let probePods: (any ProbePodAPI)?
    let switchOver: PrimarySwitchover?
    let report: @Sendable (RunUpdate) -> Void
    /// Returns once all that happens at this moment has been told, so that one decision covers it.
    private let settle: @Sendable () async -> Void

    var rollout: RunStateMachine
    var meter = HealthSampler()
    private var readiness = ReadinessTracker()
    var notice = WaitReportThrottle()
    private var signs: MaintenanceConditions
    /// What the cluster keeps of the journal.
    var digest = RunCheckpoint()
    var waits = CurrentWaits()
    /// Why the next step on a node does not begin yet.
    var stepWaits: [String: WaitDescription] = [:]
    /// Where the run stood when this process took it up.
    var start: RunStatus.SessionStart?
    nonisolated let steps = RunningStepTracker()
    var keeper: SharedRunStateWriter?
    /// Of the wave that waits for its proof.
    var refutation: CachedWaveValidationFailure?
    /// Why that wave cannot start yet.
    var doubt: String?
    var hasToldOfPreparation = false
    /// Pods that lead no more, by UID, whatever their labels still say.
    var succeeded: Set<String> = []
    /// Nodes that the cluster has, as somebody was told.
    var knownNodes: Set<String>?
    var sight = WatchFreshness()
    var lease = RunLeaseState.held
    /// When the cluster was asked last and said that the lease is this run's.
    var leaseProven = Instant(milliseconds: 0)
    /// Larger than that of every run that had the cluster before; nil where its backend keeps none.
    var token: Int64?
    /// What the journal calls its part in the run.
    var term: String?
    /// Runs before this one that are over, as the cluster knows.
    var endedRuns: [String] = []
    /// When the ticks are due that have been arranged, the next one first.
    private var ticks: [Instant] = []

    package init(
        _ setup: RunSetup,
        control: any ClusterMaintenanceAPI,
        ask: (@Sendable () async throws -> Void)? = nil,
        shell: any NodeShell,
        journal: any RunJournal,
        time: any WallClock,
        judge: any WaveValidator,
        store: (any RunStateStore)? = nil,
        gates: (any GateChecker)? = nil,
        register: (any NodeReplacementAPI)? = nil,
        deadNodes: (any DeadNodeCleanupOperations)? = nil,
        quorum: (any QuorumChecker)? = nil,
        probePods: (any ProbePodAPI)? = nil,
        switchOver: PrimarySwitchover? = nil,
        settle: @escaping @Sendable () async -> Void = {},
        report: @escaping @Sendable (RunUpdate) -> Void
    ) {
        self.settle = settle
        self.setup = setup
        self.control = control
        self.ask = ask
        self.shell = shell
        self.journal = journal
        self.time = time
        self.judge = judge
        self.store = store
        self.gates = gates
        self.register = register
        self.deadNodes = deadNodes
        self.quorum = quorum
        self.probePods = probePods
        self.switchOver = switchOver
        self.report = report
        var outline = setup.outline
        outline.run = setup.run.id
        rollout = RunStateMachine(outline)
        signs = MaintenanceConditions(of: setup.run.id)
    }

    private let mailbox = InputQueue()
    /// Each Ctrl-C.
    let stop = StopSignal()
    /// Each time that a person wants the run to do without a node.
    let skips = StopSignal()
    /// How often that was so, by node.
    var wishes: [String: Int] = [:]
    /// Before a lease that somebody else has is asked for again.
    private static let leasePause: Duration = .seconds(5)

    /// Runs to the end, or takes up a run that its journal knows already.
    ///
    /// - Throws: `ExecutionError` where another run has the cluster or the journal is not the latest, and what the ports throw.
    package func run() async throws -> RunConclusion {
        let past = try await journal.events(of: setup.run.id)
        try await refuseStaleJournal(past)
        try await takeLease()
        keepTime(after: past)
        if past.isEmpty {
            try await journal.begin(setup.run)
        } else {
            meter = HealthSampler(after: try await journal.samples(of: setup.run.id))
        }
        term = try await journal.term(of: setup.run.id)
        for entry in past { fold(entry) }
        do {
            try await openStore(past)
            try await takeUp(isNew: past.isEmpty)
            let conclusion = try await drive()
            try await control.releaseLease(holder: setup.holder)
            return conclusion
        } catch let error as ExecutionError {
            if case .takenOver = error { await tryOrLog { try await control.releaseLease(holder: setup.holder) } }
            throw error
        } catch let error as ClusterAPIError {
            return try await breakOff(because: error)
        } catch {
            await tryOrLog { try await seeNodesHome() }
            await tryOrLog { try await control.releaseLease(holder: setup.holder) }
            throw error
        }
    }

    /// The cluster does not answer any more, or not this run: what it has out is named, and a later process goes on.
    private func breakOff(because error: ClusterAPIError) async throws -> RunConclusion {
        let code: HaltCode = if case .unreachable = error { .clusterUnreachable } else { .other }
        try await note(.halted(reason: "\(error)", code: code))
        await tryOrLog { try await control.releaseLease(holder: setup.holder) }
        return .halted(reason: "\(error)")
    }

    /// The record's time never goes back. Windows and waivers are read by the clock all the same.
    private func keepTime(after past: [RecordedEvent]) {
        let steady = MonotonicRunClock(time, notBefore: past.map(\.at).max())
        time = steady
        rollout = RunStateMachine(rollout.outline.ahead(by: steady.ahead))
        if steady.ahead <= .seconds(60) { return }
        report(
            .notice(
                "the clock is \(DurationFormatter.text(steady.ahead)) behind the last entry of this run: new entries continue "
                    + "from that time, and maintenance windows follow the clock"
            )
        )
    }

    private func takeUp(isNew: Bool) async throws {
        if rollout.conclusion == .finished || rollout.conclusion == .aborted { return }
        if let hand = setup.hand { try await note(.takenUp(by: hand)) }
        try await endEvacuations()
        if let (node, proof) = setup.off { try await note(.declaredOff(node: node, proof: proof)) }
        if setup.abortsRun {
            try await note(.aborting(by: setup.hand?.who ?? setup.run.startedBy))
        } else if !isNew {
            try await note(.resumed)
        }
        for (node, reason) in setup.unreached.sorted(by: { $0.key < $1.key })
        where rollout.nodes[node]?.phase == .waiting {
            try await note(.skipped(node: node, because: .unreachable(reason)))
        }
    }

    /// Asks the run to come to a safe halt.
    package nonisolated func interrupt() {
        mailbox.put(.outcome([.interrupted], of: nil))
        stop.give()
    }

    /// Records who has asked the run to stop.
    package nonisolated func noteStopRequest(by source: StopRequestSource, who: String?) {
        mailbox.put(.outcome([.stopRequested(by: source, who: who)], of: nil))
    }

    /// Asks a run that comes to its halt to stop after the present step of each node.
    package nonisolated func hurry() {
        mailbox.put(.outcome([.hurried], of: nil))
        stop.give()
        control.hurry()
    }

    /// Nodes that an abort left cordoned, each with the reason.
    package var leftNodes: [(node: String, reason: String)] {
        rollout.nodes.sorted { $0.key < $1.key }.compactMap { name, progress in
            progress.isCordoned ? progress.remark.map { (name, $0) } : nil
        }
    }

    /// The gate that stopped the run, and why; nil where none did.
    package var brokenGate: String? { rollout.brokenGate }

    /// The run has ended after the wave that it was to end after.
    package var isDoneForNow: Bool { rollout.isDoneForNow }

    /// The run has ended its process until the next maintenance window.
    package var awaitsWindow: Bool { rollout.awaitsWindow }

    /// Nodes that this run keeps from the scheduler at present.
    package var cordonedNodes: [String] { rollout.cordonedNodes }

    // MARK: The loop

    /// What goes on beside the loop ends with it, and tells its errors by letters. A group that kept each effect's task until
    /// the end would need half a mebibyte for each node.
    private func drive() async throws -> RunConclusion {
        try await withDiscardingTaskGroup { group -> Result<RunConclusion, any Error> in
            group.addTask { await tryOrLog { try await self.follow() } }
            group.addTask { await tryOrLog { try await self.keepLease() } }
            group.addTask { await tryOrLog { try await self.watchWaits() } }
            defer { group.cancelAll() }
            do { return .success(try await loop(in: &group)) } catch { return .failure(error) }
        }.get()
    }

    private func loop(in group: inout DiscardingTaskGroup) async throws -> RunConclusion {
        start = RunStatus.SessionStart(at: time.now, done: rollout.count().done)
        var pending = rollout.handle(.tick, at: time.now)
        while true {
            let conclusion = try await start(pending, in: &group)
            report(.standing(standing()))
            if let conclusion { return conclusion }
            guard let letters = await mailbox.takeAll(after: settle) else { throw CancellationError() }
            for letter in letters { try await take(letter) }
            if rollout.stopping == nil, await journal.isShortOfRoom {
                try await note(.drifted(reason: "the disk of the state folder is full: make room there, and go on"))
            }
            if ask != nil, sight.isDoubtful(at: time.now) {
                // This machine has slept: what is overdue by its clock may have come long ago.
                pending = []
            } else if try await hasLease() {
                pending = rollout.handle(.tick, at: time.now)
            } else {
                pending = [.wake(at: time.now + Self.leasePause)]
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
                    let event = try await fulfil(wanted)
                    if event != wanted { rollout.take(.dropped(effect), at: time.now) }
                    try await note(event)
                    if case .held(let reason) = event { report(.waiting(.window(reason: reason), at: time.now)) }
                    if case .halted = wanted { try await seeNodesHome() }
                    hasRecorded = true
                case .conclude(let conclusion): return rollout.conclusion ?? conclusion
                case .wake(let instant): arrangeTick(at: instant, in: &group)
                default:
                    if effect.changesTheWorld { try await journal.intend(effect, run: setup.run.id, at: time.now) }
                    group.addTask { await tryOrLog { try await self.performAndTell(effect) } }
                }
            }
            effects = hasRecorded ? rollout.handle(.tick, at: time.now) : []
        }
        return rollout.conclusion
    }

    /// Unless one comes before that already.
    private func arrangeTick(at instant: Instant, in group: inout DiscardingTaskGroup) {
        if let next = ticks.first, next <= instant { return }
        ticks.insert(instant, at: 0)
        group.addTask { [time, mailbox] in
            guard (try? await time.sleep(until: instant)) != nil else { return }
            mailbox.put(.tick)
        }
    }

    private func take(_ letter: RunInput) async throws {
        switch letter {
        case .tick: if !ticks.isEmpty { ticks.removeFirst() }
        case .answered: break
        case .probeWaits(let node, let reason): rollout.take(.probeWaits(node: node, reason: reason), at: time.now)
        case .failed(let error): throw error
        case .seen(let cluster):
            notice.sighted()
            sight.begin(at: time.now)
            for node in cluster.nodes { greet(node) }
            if knownNodes == nil { signs.begin(with: cluster) }
            knownNodes = Set(cluster.nodes.map(\.name))
            rollout.take(.observed(cluster), at: time.now)
            for node in cluster.nodes { try await recordReadiness(of: node) }
        case .changed(let change):
            rollout.take(.changed(change), at: time.now)
            guard case .node(let node) = change else { break }
            greet(node)
            try await recordReadiness(of: node)
        case .blind(let reason, let since):
            sight.end()
            rollout.take(.blind(since: since), at: time.now)
            tellWaiting(.unreadable(reason: reason))
        case .outcome([], of: .prove(let wave)): rollout.take(.unproven(wave: wave, reason: doubt), at: time.now)
        case .outcome([], of: .invite): rollout.take(.uninvited, at: time.now)
        case .outcome([], of: .some(let effect)): rollout.take(.dropped(effect), at: time.now)
        case .outcome(let events, let effect):
            for event in events { try await note(event) }
            // Whatever came of it, it is over.
            if let effect { rollout.take(.dropped(effect), at: time.now) }
        }
    }

    /// A node that joins while the campaign goes on is no part of it, and somebody should know.
    private func greet(_ node: Node) {
        guard let known = knownNodes, !known.contains(node.name) else { return }
        knownNodes?.insert(node.name)
        let version = node.kubeletVersion.map { " with kubelet \($0)" } ?? ""
        report(.notice("\(node.name) has joined the cluster\(version): it is not part of this run"))
    }

    private func recordReadiness(of node: Node) async throws {
        guard setup.isWatched else { return }
        let inMaintenance = rollout.nodes[node.name].map { $0.isCordoned && !$0.isUntouched } ?? false
        if let event = readiness.event(for: node, inMaintenance: inMaintenance) { try await note(event) }
    }

    /// The journal first, then the state, then whoever watches. Decides nothing: only the loop does.
    func note(_ event: RunEvent) async throws {
        let instant = time.now
        tellDeparture(event, at: instant)
        try await journal.record(event, run: setup.run.id, at: instant)
        fold(RecordedEvent(at: instant, event: event))
        if setup.isWatched {
            let changes = signs.take(event, at: instant, in: rollout)
            if !changes.isEmpty { report(.signs(changes)) }
        }
        try await keep(event, at: instant)
        if case .waveAdmitted = event { notice.waveBegan() }
        endWait(after: event)
        if case .skipWanted(let node, _) = event {
            wishes[node, default: 0] += 1
            skips.give()
        }
        report(.event(event, at: instant))
    }

    private func fold(_ entry: RecordedEvent) {
        if store != nil { digest.add(entry, in: rollout.wave) }
        readiness.apply(entry.event)
        rollout.apply(entry.event, at: entry.at)
    }

    private func performAndTell(_ effect: RunEffect) async throws {
        do {
            let events = try await perform(effect)
            mailbox.put(.outcome(events, of: effect))
        } catch is CancellationError {
            throw CancellationError()
        } catch let error as ClusterAPIError {
            try await bear(error, of: effect)
        } catch {
            mailbox.put(.failed(error))
        }
    }

    nonisolated func tell(_ letter: RunInput) { mailbox.put(letter) }
}

/// Whether a run has the cluster's lease.
enum RunLeaseState {
    case held, givingBack, givenBack
}
