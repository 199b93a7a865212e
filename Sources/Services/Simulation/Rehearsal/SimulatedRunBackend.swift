package import BackendAPI
package import ClusterModel
package import Config
package import Execution
package import Planning
package import Rollout
import Synchronization

/// The production runner on a simulated cluster: its ports as one process sees them, and one whole campaign.
package final class SimulatedRunBackend: ClusterMaintenanceAPI, NodeShell, RunJournal {
    /// What a run has written, as its report reads it.
    package struct JournalContents: Sendable {
        package var run: RunRecord
        package var events: [RecordedEvent] = []
        package var samples: [RunHealthSample] = []
    }

    private let state: Mutex<SimulatedCluster>
    private let stage: VirtualTimeExecutor
    private let watchers = Mutex<[AsyncThrowingStream<ClusterWatchEvent, any Error>.Continuation]>([])
    private let ground: SimulationInput
    private let record: Mutex<JournalContents>
    /// The versions that each node is brought to, one after another.
    private let versions: [String: [Version]]
    private let served: Mutex<[String: Int]>
    /// Whatever it still calls does nothing.
    private let isKilled = Mutex(false)

    private init(
        _ fleet: SimulatedCluster,
        _ plan: Plan,
        on stage: VirtualTimeExecutor,
        after earlier: SimulatedRunBackend? = nil
    ) {
        ground = fleet.ground
        state = Mutex(fleet)
        self.stage = stage
        record = Mutex(earlier?.record.withLock(\.self) ?? JournalContents(run: Self.start))
        served = Mutex(earlier?.served.withLock(\.self) ?? [:])
        versions = plan.waves.reduce(into: [:]) { versions, wave in
            guard let version = wave.version else { return }
            for node in wave.nodes { versions[node, default: []].append(version) }
        }
    }

    private static let start = RunRecord(
        id: "run-1",
        startedAt: SimulatedCluster.start,
        startedBy: "rehearsal",
        cluster: "rehearsal",
        plan: ""
    )

    /// - Parameters:
    ///   - drainAhead: how many more nodes may be drained while others are serviced; nil for none.
    ///   - expected: how long the run believes that nodes take.
    ///   - lastWave: where the run ends; nil for the whole plan.
    ///   - proofs: what other nights of the same plan on the same cluster have asked already.
    /// - Returns: the cluster afterwards, how the run ended (nil where it never would), and what it wrote.
    package static func play(
        _ plan: Plan,
        pace: NextWaveStartPolicy,
        drainAhead: CountOrPercent? = nil,
        expecting expected: ExpectedDurations = ExpectedDurations(),
        until lastWave: Int? = nil,
        sharing proofs: WaveValidationCache? = nil,
        on fleet: SimulatedCluster
    ) -> (fleet: SimulatedCluster, end: RunConclusion?, record: JournalContents) {
        let stage = VirtualTimeExecutor(at: SimulatedCluster.start)
        func play(_ ports: SimulatedRunBackend, until end: Instant? = nil) -> RunConclusion? {
            let run = ports.campaign(plan, pace, drainAhead, expected, until: lastWave, proofs)
            let result = stage.play(
                { try await run.run() },
                until: end,
                pass: { ports.pass(to: $0) },
                stop: { ports.isKilled.withLock { $0 = true } }
            )
            return try? result?.get()
        }
        var ports = SimulatedRunBackend(fleet, plan, on: stage)
        let absence = fleet.times.absence.map {
            SimulatedCluster.instant($0.lowerBound)...SimulatedCluster.instant($0.upperBound)
        }
        var end = play(ports, until: absence?.lowerBound)
        if end == nil, let absence, stage.now >= absence.lowerBound {
            _ = stage.play({ try await stage.sleep(until: absence.upperBound) }, pass: { ports.pass(to: $0) })
            ports = SimulatedRunBackend(ports.state.withLock(\.self), plan, on: stage, after: ports)
            end = play(ports)
        }
        return (ports.state.withLock(\.self), end, ports.record.withLock(\.self))
    }

    private func campaign(
        _ plan: Plan,
        _ pace: NextWaveStartPolicy,
        _ drainAhead: CountOrPercent?,
        _ expected: ExpectedDurations,
        until lastWave: Int?,
        _ proofs: WaveValidationCache?
    ) -> RunExecutor {
        let outline = RunSpec(
            waves: plan.waves,
            steps: Dictionary(uniqueKeysWithValues: plan.nodes.map { ($0, ["service"]) }),
            targetVersion: plan.campaign.targetVersion,
            defaultBudget: plan.policy.defaultBudget,
            soak: plan.policy.canary?.soak ?? .zero,
            jobs: plan.policy.jobs,
            waivers: plan.policy.waivers,
            returnsNodes: plan.campaign.returnsNodes,
            steers: plan.policy.steering,
            rebalances: plan.policy.rebalance,
            pace: pace,
            maxOut: plan.policy.maxOut,
            drainAhead: drainAhead,
            lastWave: lastWave,
            expected: expected
        )
        let jobs = plan.nodes.map { name in
            let target = NodeSSHTarget(node: name, ssh: NodeSSHAddress(host: name, port: 22, user: "root"))
            return (
                name,
                NodePlaybookJob(target: target, steps: [PlaybookStep(name: "service", run: "true")], variables: [:])
            )
        }
        let run = record.withLock(\.run)
        let judge = LiveWaveValidator(
            policy: plan.policy,
            campaign: plan.campaign,
            run: run.id,
            time: stage,
            drainAhead: drainAhead
        )
        return RunExecutor(
            RunSetup(
                run: run,
                outline: outline,
                jobs: Dictionary(uniqueKeysWithValues: jobs),
                // Nobody else asks for it, and each renewal costs time.
                leaseDuration: .seconds(3600),
                isWatched: false
            ),
            control: self,
            shell: self,
            journal: self,
            time: stage,
            judge: proofs?.judge(judge, time: stage) ?? judge,
            settle: { [stage] in await stage.settle() },
            report: { _ in }
        )
    }

    private func pass(to instant: Instant) -> Instant? {
        let next = state.withLock { $0.pass(to: instant) }
        show()
        return next
    }

    private func show() {
        let changes = state.withLock { $0.takeChanges() }
        for watcher in watchers.withLock({ $0 }) { for change in changes { watcher.yield(.change(change)) } }
    }

    private func act<Value: Sendable>(_ body: (inout SimulatedCluster) -> Value) -> Value {
        let value = state.withLock { fleet in
            _ = fleet.pass(to: stage.now)
            return body(&fleet)
        }
        show()
        return value
    }

    /// Where the API server is away, the client asks again until it is back.
    private func awaitServer() async throws {
        try refuseKilled()
        guard let silence = state.withLock(\.times.silence) else { return }
        let now = stage.now.since(SimulatedCluster.start) / .seconds(1)
        guard silence.contains(now) else { return }
        try await stage.sleep(until: SimulatedCluster.instant(silence.upperBound) + .milliseconds(1))
        try refuseKilled()
    }

    private func refuseKilled() throws {
        if isKilled.withLock(\.self) { throw CancellationError() }
    }

    // MARK: Cluster

    package func snapshot() async throws -> Cluster { state.withLock(\.picture) }

    package func observe() -> AsyncThrowingStream<ClusterWatchEvent, any Error> {
        let (stream, continuation) = AsyncThrowingStream<ClusterWatchEvent, any Error>.makeStream()
        watchers.withLock { $0.append(continuation) }
        let isNew = record.withLock(\.events.isEmpty)
        continuation.yield(.snapshot(isNew ? ground.cluster : state.withLock(\.picture)))
        return stream
    }

    package func cordon(node: String, owner: String) async throws -> CordonOutcome {
        try await awaitServer()
        return act { $0.cordon(node: node, owner: owner) }
    }

    package func uncordon(node: String, owner: String) async throws -> UncordonOutcome {
        try await awaitServer()
        return act { $0.uncordon(node: node, owner: owner) }
    }

    package func evict(pod: PodID, uid: String) async throws -> EvictionOutcome {
        try await awaitServer()
        return act { $0.evict(uid: uid) }
    }

    package func delete(pod: PodID, uid: String) async throws -> EvictionOutcome {
        try await awaitServer()
        return act { $0.delete(uid: uid) }
    }

    package func mark(node: String, owner: String) async throws {
        try await awaitServer()
        if let number = ground.node(node) { act { $0.mark(number, true) } }
    }

    package func unmark(node: String) async throws {
        try await awaitServer()
        if let number = ground.node(node) { act { $0.mark(number, false) } }
    }

    package func acquireLease(holder: String, duration: Duration) async throws -> LeaseOutcome {
        try await awaitServer()
        return .held
    }

    package func releaseLease(holder: String) async throws {}

    // MARK: Machines

    package func reach(_ node: NodeSSHTarget) async throws {}

    package func ask(
        needed script: String,
        on node: NodeSSHTarget,
        variables: [String: String]
    ) async throws -> StepReport { StepReport(name: "needed", outcome: .done) }

    package func perform(
        _ step: PlaybookStep,
        on target: NodeSSHTarget,
        variables: [String: String],
        rebootTimeout: Duration,
        rebootedFrom: String?,
        pass: StepGuard
    ) async throws -> StepReport {
        guard let node = ground.node(target.node) else { return StepReport(name: step.name, outcome: .done) }
        let (end, trouble) = act { fleet in
            fleet.darken(node)
            return (fleet.moment(after: fleet.times.service[node]), fleet.times.troubles[node])
        }
        try await stage.sleep(until: end)
        if trouble == .staysAway { try await stage.sleep(until: stage.now + rebootTimeout) }
        try refuseKilled()
        let (isDead, isUpdateBad) = state.withLock { ($0.isDead(node), $0.times.isUpdateBad) }
        if isDead || trouble != nil {
            let why = trouble == .stepFails && !isDead ? "exit status 1" : "the machine does not answer"
            return StepReport(name: step.name, outcome: .failed, failure: why)
        }
        let count = served.withLock { served in
            served[target.node, default: 0] += 1
            return served[target.node, default: 1]
        }
        act { isUpdateBad ? $0.breakDown(node) : $0.relight(node) }
        if let steps = versions[target.node] { act { $0.upgrade(node, to: steps[min(count, steps.count) - 1]) } }
        return StepReport(name: step.name, outcome: .done)
    }

    // MARK: Journal

    package func begin(_ run: RunRecord) async throws {}
    package func intend(_ effect: RunEffect, run: String, at instant: Instant) async throws {}
    package func record(_ event: RunEvent, run: String, at instant: Instant) async throws {
        try refuseKilled()
        record.withLock { $0.events.append(RecordedEvent(at: instant, event: event)) }
    }
    package func observe(_ samples: [RunHealthSample], run: String) async throws {
        record.withLock { $0.samples += samples }
    }
    package func runs() async throws -> [RunRecord] { [] }
    package func events(of run: String) async throws -> [RecordedEvent] { record.withLock(\.events) }
    package func samples(of run: String) async throws -> [RunHealthSample] { record.withLock(\.samples) }
}
