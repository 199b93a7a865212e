import BackendAPI
import ClusterModel
import Execution
import PlanModel
import Rollout
import Synchronization
import TestSupport
import Testing

/// Tests the eager pace: nodes do not wait for a slow node, and all limits still hold.
struct RunPaceTests {
    /// Returns a run of twelve nodes, two at a time. The first node takes two hours, and each other node 90 seconds.
    private func makeSimulation(_ change: (inout RunSimulation) -> Void = { _ in }) -> RunSimulation {
        var simulation = RunSimulation(seed: 4, workers: 12, apps: 4, waveSize: 2)
        (simulation.outline.pace, simulation.validator) = (.eager, MaxOutValidator(maxOut: 2))
        simulation.change { $0.faults.slow = ["n001": .seconds(7200)] }
        change(&simulation)
        return simulation
    }

    @Test func `with the eager pace, other nodes continue while one node is slow`() throws {
        let (waves, eager) = (
            try makeSimulation { $0.outline.pace = .wave }.finish("waves"), try makeSimulation().finish("eager")
        )
        #expect(waves.state.maxOut == 2 && eager.state.maxOut == 2)
        let back = try #require(eager.events.lastIndex(of: .uncordoned(node: "n001")))
        #expect(eager.events[back...].allSatisfy { !$0.isCordon }, "they waited for the straggler")
        // With the eager pace, only the slow node determines the duration. With the wave pace, five more waves follow
        // it.
        let (late, early) = (try #require(waves.state.journal.last).at, try #require(eager.state.journal.last).at)
        #expect(early < RunSimulation.start + .seconds(7200 + 240) && late > early + .seconds(200))
    }

    @Test(arguments: [nil, 1])
    func `a node that is drained ahead waits until fewer nodes are in maintenance`(ahead: Int?) throws {
        var simulation = makeSimulation { $0.validator = MaxOutValidator(maxOut: 2 + (ahead ?? 0)) }
        (simulation.outline.maxOut, simulation.outline.drainAhead) = (.count(2), ahead.map { .count($0) })
        let state = try simulation.finish().state
        #expect(state.maxInMaintenance == 2 && state.maxOut == 2 + (ahead ?? 0))
    }

    @Test(arguments: 1...UInt64(TestThoroughness.cases(4, of: 12)))
    func `an eager run violates no PDB and no limit, whenever its processes crash`(seed: UInt64) throws {
        var random = SplitMix(seed: seed)
        let limit = 1 + random.below(3)
        var simulation = RunSimulation(seed: seed, workers: 9, apps: 4, waveSize: 1 + random.below(limit))
        (simulation.outline.pace, simulation.validator, simulation.storesStateInCluster) = (
            .eager, MaxOutValidator(maxOut: limit), seed % 2 == 0
        )
        simulation.outline.startsWithOneNode = seed % 4 < 2
        for node in simulation.waves.joined() where random.chance(20) {
            simulation.change { $0.faults.slow[node] = .seconds(100) }
        }
        var deaths = 0
        while try simulation.runProcess(dyingAt: simulation.crashPoints + 1 + random.below(120)) == nil {
            deaths += 1
            try #require(deaths < 1000)
        }
        simulation.expectDoneOnce("seed \(seed)")
        #expect(simulation.state.maxOut <= limit)
    }

    @Test(arguments: [false, true])
    func `no workload loses a second pod if other nodes overtake an interrupted drain`(takesOver: Bool) throws {
        var overtaken = 0
        for crashPoint in TestThoroughness.cases(5, among: Array(60...130)) {
            var simulation = RunSimulation(seed: 4, workers: 8, apps: 3, waveSize: 2)
            (simulation.outline.pace, simulation.storesStateInCluster) = (.eager, true)
            simulation.validator = MaxOutValidator(maxOut: 2)
            try simulation.crash(at: crashPoint)
            let drained = simulation.events.compactMap { if case .drained(let node) = $0 { node } else { nil } }
            let next = simulation.waves.joined().filter { !drained.contains($0) }.prefix(2)
            simulation.validator = MaxOutValidator(maxOut: 2, blocked: Set(next))
            if takesOver { try #require(try simulation.fetchJournal()) }
            try simulation.finish("after a crash at \(crashPoint)", holder: takesOver ? "b" : "a", takesOver: takesOver)
            overtaken += simulation.events.count { if case .replanned = $0 { true } else { false } }
        }
        #expect(overtaken > 0)
    }

    @Test(arguments: 1...UInt64(TestThoroughness.cases(4, of: 60)))
    func `a run does everything once, whichever nodes are blocked after each crash`(seed: UInt64) throws {
        var random = SplitMix(seed: seed)
        let limit = 2 + random.below(2)
        var simulation = RunSimulation(seed: seed, workers: 9, apps: 4, waveSize: limit)
        (simulation.outline.pace, simulation.storesStateInCluster) = (seed % 3 == 0 ? .wave : .eager, true)
        simulation.outline.startsWithOneNode = seed % 4 < 2
        var holder = "a"
        for attempt in 1... {
            let blocked = simulation.waves.joined().filter { _ in random.chance(25) }
            simulation.validator = MaxOutValidator(maxOut: limit, blocked: Set(blocked))
            let takesOver = try random.chance(30) && simulation.fetchJournal()
            if takesOver { holder = "holder \(attempt)" }
            let crashPoint = simulation.crashPoints + 40 + random.below(150)
            if try simulation.runProcess(dyingAt: crashPoint, holder: holder, takesOver: takesOver) == .finished {
                break
            }
            try #require(attempt < 300)
        }
        simulation.expectDoneOnce("seed \(seed)")
        #expect(simulation.state.maxOut <= limit)
    }

    @Test func `the nodes that an earlier process has drained do not count for the speed of a resumed run`() throws {
        let simulation = makeSimulation { $0.outline.pace = .wave }
        let events: [RunEvent] = [.firstWave, .cordoned(node: "n001"), .drained(node: "n001")]
        simulation.change { $0.journal = events.map { JournalLine(at: RunSimulation.start, event: $0) } }
        let counts = Mutex<Set<Int?>>([])
        _ = try simulation.runProcess(report: { update in
            if case .status(let status) = update {
                counts.withLock { _ = $0.insert(status.start?.latest?.maintainedAtStart) }
            }
        })
        #expect(counts.withLock { $0 } == [1])
    }

    @Test func `failed nodes halt an eager run even while a slow node is in maintenance`() throws {
        let simulation = makeSimulation { $0.outline.timeouts.nodeReady = .seconds(300) }
        simulation.change { $0.faults.neverReady = 100 }
        #expect(try simulation.runProcess()?.whyHalted?.contains("not Ready") == true)
        // The nodes in maintenance finished, and no new node started.
        #expect(simulation.state.maxOut == 2)
    }

    @Test(arguments: [nil, 10, 25, 40])
    func `a playbook that breaks every node reaches only one, also if the process crashes`(crashPoint: Int?) throws {
        let simulation = makeSimulation { $0.outline.startsWithOneNode = true }
        simulation.change { ($0.faults.neverReady, $0.faults.slow) = (100, [:]) }
        let end = try simulation.runProcess(dyingAt: crashPoint) ?? simulation.runProcess()
        #expect(end?.whyHalted?.contains("not Ready") == true)
        #expect(simulation.state.hosts.values.count { !$0.done.isEmpty } == 1)
    }

    @Test func `the first retry of an eviction that a PDB has refused comes after half a second`() async throws {
        let cluster = Cluster(nodes: [.small("a"), .small("b")], pods: [.only(of: "web", on: "a")])
        let rig = RunExecutorFixture(on: FakeControl(cluster, refusal: .blockedByBudget(message: "needs 1, has 1")))
        let (retries, continuation) = AsyncStream.makeStream(of: Instant.self)
        let run = rig.makeExecutor {
            if case .event(.evictionRefused(_, _, _, _, let retryAt), _) = $0 { continuation.yield(retryAt) }
        }
        let task = Task {
            defer { continuation.finish() }
            return try await run.run()
        }
        let retryAt = await retries.first { _ in true }
        task.cancel()
        _ = await task.result
        #expect(retryAt == RunSimulation.start + .milliseconds(500))
    }

    @Test func `no node starts early before the canary has finished its soak time`() throws {
        let simulation = try makeSimulation { ($0.outline.waves[0].isCanary, $0.outline.soak) = (true, .seconds(600)) }
            .finish()
        let end = try #require(simulation.moments { $0 == .waveFinished(wave: 1) }.first)
        let next = try #require(simulation.moments { $0 == .cordoned(node: simulation.waves[1][0]) }.first)
        #expect(next.since(end) >= .seconds(600))
    }

    @Test func `no node starts early outside the maintenance windows`() throws {
        // Simulated runs start at 08:00 UTC.
        let simulation = try makeSimulation { $0.setWindows(daily: 480..<490, maintenanceSeconds: 240) }.finish()
        for moment in simulation.moments(of: { if case .startedEarly = $0 { true } else { $0.isAdmission } }) {
            #expect(simulation.outline.windows.earliestStart(for: .seconds(300), from: moment) == moment)
        }
    }
}
