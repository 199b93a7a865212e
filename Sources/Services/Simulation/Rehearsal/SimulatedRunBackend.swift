package import BackendAPI
package import ClusterModel
package import Config
import Execution
package import NodeAPI
package import PlanModel
package import Rollout
import Synchronization

/// Simulates the cluster API, the nodes' shell and the journal, so that Evenkeel's real run executor can use them.
package final class SimulatedRunBackend: ClusterMaintenanceAPI, NodeShell, RunJournal {
    /// The journal of a simulated run, from which its report is made.
    package struct JournalContents: Sendable {
        package var run: RunMetadata
        package var events: [TimestampedRunEvent] = []
        package var samples: [RunHealthSample] = []
    }

    private let state: Mutex<SimulatedCluster>
    private let executor: VirtualTimeExecutor
    private let watchers = Mutex<[AsyncThrowingStream<ClusterWatchEvent, any Error>.Continuation]>([])
    private let input: SimulationInput
    private let record: Mutex<JournalContents>
    /// The versions to which each node is upgraded, in order.
    private let versions: [String: [Version]]
    private let maintenanceCounts: Mutex<[String: Int]>
    /// True once the simulated process is killed. Its later API calls and journal writes then fail.
    private let isKilled = Mutex(false)

    private init(
        _ simulatedCluster: SimulatedCluster,
        _ plan: Plan,
        on executor: VirtualTimeExecutor,
        after earlier: SimulatedRunBackend? = nil
    ) {
        input = simulatedCluster.input
        state = Mutex(simulatedCluster)
        self.executor = executor
        record = Mutex(earlier?.record.withLock(\.self) ?? JournalContents(run: Self.start))
        maintenanceCounts = Mutex(earlier?.maintenanceCounts.withLock(\.self) ?? [:])
        versions = plan.waves.reduce(into: [:]) { versions, wave in
            guard let version = wave.version else { return }
            for node in wave.nodes { versions[node, default: []].append(version) }
        }
    }

    private static let start = RunMetadata(
        id: "run-1",
        startedAt: SimulatedCluster.start,
        startedBy: "rehearsal",
        cluster: "rehearsal",
        plan: ""
    )

    /// Simulates one run, and returns the final cluster, the outcome and the journal. The outcome is nil if the run
    /// would wait forever.
    ///
    /// - Parameters:
    ///   - drainAhead: how many extra nodes may be drained while others are in maintenance.
    ///   - validationCache: shared with other simulated runs of the same plan and cluster.
    package static func simulate(
        _ plan: Plan,
        pace: NextWaveStartPolicy,
        drainAhead: CountOrPercent? = nil,
        expecting expected: ExpectedDurations = ExpectedDurations(),
        until lastWave: Int? = nil,
        sharing validationCache: WaveValidationCache? = nil,
        on simulatedCluster: SimulatedCluster
    ) -> (fleet: SimulatedCluster, end: RunFinalStatus?, record: JournalContents) {
        let stage = VirtualTimeExecutor(at: SimulatedCluster.start)
        let prepared = SimulatedCluster.instant(simulatedCluster.times.preparationSeconds)
        func play(_ ports: SimulatedRunBackend, until end: Instant? = nil) -> RunFinalStatus? {
            let run = ports.makeRunExecutor(plan, pace, drainAhead, expected, until: lastWave, validationCache)
            let result = stage.run(
                {
                    if stage.now < prepared { try await stage.sleep(until: prepared) }
                    return try await run.run()
                },
                until: end,
                onAdvance: { ports.advanceCluster(to: $0) },
                stop: { ports.isKilled.withLock { $0 = true } }
            )
            return try? result?.get()
        }
        var ports = SimulatedRunBackend(simulatedCluster, plan, on: stage)
        let killedInterval = simulatedCluster.times.killedInterval.map {
            SimulatedCluster.instant($0.lowerBound)...SimulatedCluster.instant($0.upperBound)
        }
        var end = play(ports, until: killedInterval?.lowerBound)
        if end == nil, let killedInterval, stage.now >= killedInterval.lowerBound {
            _ = stage.run(
                { try await stage.sleep(until: killedInterval.upperBound) },
                onAdvance: { ports.advanceCluster(to: $0) }
            )
            ports = SimulatedRunBackend(ports.state.withLock(\.self), plan, on: stage, after: ports)
            end = play(ports)
        }
        return (ports.state.withLock(\.self), end, ports.record.withLock(\.self))
    }

    private func makeRunExecutor(
        _ plan: Plan,
        _ pace: NextWaveStartPolicy,
        _ drainAhead: CountOrPercent?,
        _ expected: ExpectedDurations,
        until lastWave: Int?,
        _ validationCache: WaveValidationCache?
    ) -> RunExecutor {
        // No simulated pod ends by itself. So a pod that the drain waits for leaves when its time is over.
        let awaited = plan.findings.filter { $0.rule == .awaitedPod }.compactMap(\.pod).map {
            Waiver(rule: .barePod, subject: "\($0)", reason: "it has ended", expires: MaintenanceWindowSchedule.never)
        }
        var outline = RunStateMachineConfiguration(
            waves: plan.waves,
            steps: Dictionary(uniqueKeysWithValues: plan.nodes.map { ($0, ["service"]) }),
            targetVersion: plan.request.targetVersion,
            defaultBudget: plan.policy.defaultBudget,
            soak: plan.policy.canary?.soak ?? .zero,
            jobs: plan.policy.jobs,
            waivers: plan.policy.waivers + awaited,
            returnsNodes: plan.request.returnsNodes,
            steers: plan.policy.steering,
            rebalances: plan.policy.rebalance,
            pace: pace,
            maxOut: plan.policy.maxOut,
            drainAhead: drainAhead,
            lastWave: lastWave,
            expected: expected
        )
        outline.startsWithOneNode = true
        outline.controlPlaneBesideWorkers = plan.policy.controlPlaneBesideWorkers
        outline.inPlaceCandidates = plan.methods?.nodes { $0.method == .inPlace || $0.isProof == true } ?? []
        outline.testGroups = TestGroups(PlannedChanges(of: plan, in: input.cluster), nodes: plan.nodes)
        let jobs = plan.nodes.map { name in
            let target = NodeSSHTarget(node: name, ssh: NodeSSHAddress(host: name, port: 22, user: "root"))
            return (
                name,
                NodePlaybookSteps(target: target, steps: [PlaybookStep(name: "service", run: "true")], variables: [:])
            )
        }
        let run = record.withLock(\.run)
        let validator = LiveWaveValidator(
            policy: plan.policy,
            planRequest: plan.request,
            run: run.id,
            time: executor,
            drainAhead: drainAhead
        )
        return RunExecutor(
            RunExecutorConfiguration(
                run: run,
                spec: outline,
                jobs: Dictionary(uniqueKeysWithValues: jobs),
                // Use a long Lease duration: no other run competes for the Lease, and each renewal slows the simulation
                // down.
                leaseDuration: .seconds(3600),
                showsWaitReasons: false
            ),
            control: self,
            shell: self,
            journal: self,
            time: executor,
            validator: validationCache?.cachingValidator(validator, time: executor) ?? validator,
            checks: .ofSimulation(),
            store: nil,
            nodeReplacement: nil,
            deadNodes: nil,
            waitForPendingInputs: { [executor] in await executor.waitUntilIdle() },
            report: { _ in }
        )
    }

    private func advanceCluster(to instant: Instant) -> Instant? {
        let next = state.withLock { $0.advance(to: instant) }
        publishChanges()
        return next
    }

    private func publishChanges() {
        let changes = state.withLock { $0.takeChanges() }
        for watcher in watchers.withLock({ $0 }) { for change in changes { watcher.yield(.change(change)) } }
    }

    private func mutateCluster<Value: Sendable>(_ body: (inout SimulatedCluster) -> Value) -> Value {
        let value = state.withLock { simulatedCluster in
            _ = simulatedCluster.advance(to: executor.now)
            return body(&simulatedCluster)
        }
        publishChanges()
        return value
    }

    /// Waits until the simulated API server is reachable again, as a retrying client would.
    private func awaitServer() async throws {
        try throwIfKilled()
        guard let apiOutage = state.withLock(\.times.apiOutage) else { return }
        let now = executor.now.since(SimulatedCluster.start) / .seconds(1)
        guard apiOutage.contains(now) else { return }
        try await executor.sleep(until: SimulatedCluster.instant(apiOutage.upperBound) + .milliseconds(1))
        try throwIfKilled()
    }

    private func throwIfKilled() throws {
        if isKilled.withLock(\.self) { throw CancellationError() }
    }

    // MARK: Cluster

    package func snapshot() async throws -> Cluster { state.withLock(\.snapshot) }

    package func observe() -> AsyncThrowingStream<ClusterWatchEvent, any Error> {
        let (stream, continuation) = AsyncThrowingStream<ClusterWatchEvent, any Error>.makeStream()
        watchers.withLock { $0.append(continuation) }
        let isUnchanged = executor.now == SimulatedCluster.start
        continuation.yield(.snapshot(isUnchanged ? input.cluster : state.withLock(\.snapshot)))
        return stream
    }

    package func cordon(node: String, owner: String) async throws -> CordonOutcome {
        try await awaitServer()
        return mutateCluster { $0.cordon(node: node, owner: owner) }
    }

    package func uncordon(node: String, owner: String) async throws -> UncordonOutcome {
        try await awaitServer()
        return mutateCluster { $0.uncordon(node: node, owner: owner) }
    }

    package func evict(pod: PodID, uid: String) async throws -> EvictionOutcome {
        try await awaitServer()
        return mutateCluster { $0.evict(uid: uid) }
    }

    package func delete(pod: PodID, uid: String) async throws -> EvictionOutcome {
        try await awaitServer()
        return mutateCluster { $0.delete(uid: uid) }
    }

    package func addPreferNoScheduleTaint(node: String, owner: String) async throws {
        try await awaitServer()
        if let number = input.node(node) { mutateCluster { $0.setPreferNoScheduleTaint(number, true) } }
    }

    package func removePreferNoScheduleTaint(node: String) async throws {
        try await awaitServer()
        if let number = input.node(node) { mutateCluster { $0.setPreferNoScheduleTaint(number, false) } }
    }

    package func acquireLease(holder: String, duration: Duration) async throws -> LeaseAcquisitionResult {
        try await awaitServer()
        return .held
    }

    package func releaseLease(holder: String) async throws {}

    // MARK: Machines

    package func checkConnection(_ node: NodeSSHTarget) async throws {}

    package func checkNeeded(
        script: String,
        on node: NodeSSHTarget,
        variables: [String: String]
    ) async throws -> PlaybookStepResult { PlaybookStepResult(name: "needed", outcome: .done) }

    package func perform(
        _ step: PlaybookStep,
        on target: NodeSSHTarget,
        variables: [String: String],
        rebootTimeout: Duration,
        rebootedFrom: String?,
        stepGuard: PlaybookStepPermissionCallbacks
    ) async throws -> PlaybookStepResult {
        guard let node = input.node(target.node) else { return PlaybookStepResult(name: step.name, outcome: .done) }
        let isInPlace = variables[ScriptEnvironmentVariables.inPlaceName] != nil
        let (end, failure) = mutateCluster { simulatedCluster in
            if !isInPlace { simulatedCluster.beginNodeBoundOutages(node) }
            return (
                simulatedCluster.moment(after: simulatedCluster.times.maintenanceSeconds[node]),
                simulatedCluster.times.maintenanceFailures[node]
            )
        }
        try await executor.sleep(until: end)
        if failure == .neverReturns { try await executor.sleep(until: executor.now + rebootTimeout) }
        try throwIfKilled()
        let (isDead, isUpdateBad) = state.withLock { ($0.isDead(node), $0.times.isUpdateBad) }
        if isDead || failure != nil {
            let why = failure == .stepFails && !isDead ? "exit status 1" : "the machine is unreachable"
            return PlaybookStepResult(name: step.name, outcome: .failed, failure: LocalizableMessage(why))
        }
        let count = maintenanceCounts.withLock { counts in
            counts[target.node, default: 0] += 1
            return counts[target.node, default: 1]
        }
        mutateCluster { isUpdateBad ? $0.markBroken(node) : $0.endNodeBoundOutages(node) }
        if let steps = versions[target.node] {
            mutateCluster { $0.upgrade(node, to: steps[min(count, steps.count) - 1]) }
        }
        return PlaybookStepResult(name: step.name, outcome: .done)
    }

    // MARK: Journal

    package func begin(_ run: RunMetadata) async throws {}
    package func recordIntent(_ effect: RunEffect, run: String, at instant: Instant) async throws {}
    package func record(_ event: RunEvent, run: String, at instant: Instant) async throws {
        try throwIfKilled()
        record.withLock { $0.events.append(TimestampedRunEvent(at: instant, event: event)) }
    }
    package func recordSamples(_ samples: [RunHealthSample], run: String) async throws {
        record.withLock { $0.samples += samples }
    }
    package func events(of run: String) async throws -> [TimestampedRunEvent] { record.withLock(\.events) }
    package func samples(of run: String) async throws -> [RunHealthSample] { record.withLock(\.samples) }
}
