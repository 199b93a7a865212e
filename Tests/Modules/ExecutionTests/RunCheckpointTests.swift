import ClusterModel
import Execution
import PlanModel
import Rollout
import TestSupport
import Testing

/// Tests that the run state stored in the cluster for a takeover is equivalent to the journal, and stays small.
struct RunCheckpointTests {
    /// Returns the state as it is stored in the cluster after these events.
    private static func kept(
        _ events: [TimestampedRunEvent],
        of outline: RunStateMachineConfiguration
    ) throws -> RunStateStoredInCluster {
        var (rollout, digest) = (RunView(outline), RunCheckpoint())
        for entry in events {
            digest.add(entry, to: rollout.recorded)
            rollout.apply(entry.event, at: entry.at)
        }
        let state = RunStateStoredInCluster(run: .first, holder: "a", user: "ops@a", savedAt: RunSimulation.start)
            .withWaves(of: rollout.recorded, planned: outline.waves)
        return try RunStateStoredInCluster(text: try state.withCheckpoint(digest).text())
    }

    private static func fold(
        _ events: [TimestampedRunEvent],
        _ outline: RunStateMachineConfiguration
    ) -> RunView {
        var rollout = RunView(outline)
        for entry in events { rollout.apply(entry.event, at: entry.at) }
        rollout.apply(.resumed, at: RunSimulation.start)
        return rollout
    }

    /// Returns the run that a takeover gets after these events. Expects it to equal the run of the journal.
    private static func takeover(of waves: [[String]], after events: [RunEvent]) throws -> RunView {
        let outline = RunStateMachineConfiguration(waves, steps: [])
        let journal = events.map { TimestampedRunEvent(at: RunSimulation.start, event: $0) }
        let taken = fold(try kept(journal, of: outline).replayEvents, outline)
        expect(taken, toBeAs: fold(journal, outline), "after a takeover")
        return taken
    }

    @Test func `a takeover knows that a skipped node stays cordoned, and does not try it again`() throws {
        let outline = RunStateMachineConfiguration([["a"], ["b"]])
        let events: [RunEvent] = [
            .firstWave, .cordoned(node: "a"), .drained(node: "a"),
            .skipRequested(node: "a", by: "ops", isPermanent: true),
            .skipped(node: "a", reason: "ops asked for it", code: .byUser), .waveFinished(wave: 1),
        ]
        let stored = try Self.kept(events.map { TimestampedRunEvent(at: RunSimulation.start, event: $0) }, of: outline)
        let rollout = Self.fold(stored.replayEvents, outline)
        #expect(rollout.nodes["a"]?.isSkippedAndCordoned == true)
        #expect(rollout.spec.waves.map(\.nodes) == [["a"], ["b"]])
    }

    @Test func `a takeover keeps the numbers of the waves after a wave was done early`() throws {
        let outline = RunStateMachineConfiguration([["a"], ["b"], ["c"]], steps: [])
        var events: [RunEvent] = [.firstWave, .startedEarly(node: "b", healthy: [])]
        for node in ["a", "b"] {
            events += [.cordoned(node: node), .drained(node: node), .verified(node: node), .uncordoned(node: node)]
        }
        events.append(.waveFinished(wave: 1))
        let stored = try Self.kept(events.map { TimestampedRunEvent(at: RunSimulation.start, event: $0) }, of: outline)
        #expect(Self.fold(stored.replayEvents, outline).currentWave?.number == 3)
    }

    @Test func `a takeover after a replan has admitted the same nodes as the journal`() throws {
        let waves = [PlannedWave(rounds: 1, nodes: ["b"]), PlannedWave(rounds: 1, nodes: ["a"])]
        let taken = try Self.takeover(
            of: [["a"], ["b"]],
            after: [
                .firstWave, .cordoned(node: "a"), .resumed, .uncordoned(node: "a"),
                .replanned(reason: "a is blocked", waves: waves),
            ]
        )
        #expect(taken.spec.waves.map(\.nodes) == [["b"], ["a"]])
        #expect(taken.nodes["b"]?.phase == .pending)
    }

    @Test func `a node that began early and was postponed stays in its later wave after a takeover`() throws {
        let waves = ["a", "b", "c"].map { PlannedWave(rounds: 1, nodes: [$0]) }
        let postponed: [RunEvent] = [
            .firstWave, .cordoned(node: "a"), .drained(node: "a"), .startedEarly(node: "c", healthy: []),
            .cordoned(node: "c"), .resumed, .uncordoned(node: "c"), .replanned(reason: "c is blocked", waves: waves),
        ]
        let taken = try Self.takeover(
            of: [["a"], ["b"], ["c"]],
            after: postponed + [.verified(node: "a"), .uncordoned(node: "a"), .waveFinished(wave: 1)]
        )
        #expect(taken.spec.waves.map(\.nodes) == [["a"], ["b"], ["c"]])
    }

    @Test func `a takeover knows only the last attempt on a node that was skipped and begun again`() throws {
        let report = PlaybookStepResult(name: "patch", outcome: .done)
        let attempt: [RunEvent] = [
            .firstWave, .cordoned(node: "a"), .drained(node: "a"), .stepFinished(node: "a", step: 0, report: report),
        ]
        let skip: [RunEvent] = [.skipped(node: "a", reason: "somebody has uncordoned it", code: .other), .resumed]
        let end: [RunEvent] = [.verified(node: "a"), .uncordoned(node: "a"), .waveFinished(wave: 1)]
        let taken = try Self.takeover(of: [["a"], ["b"]], after: attempt + skip + attempt + end)
        #expect(taken.nodes["a"]?.changedSteps == [0])
    }

    /// The first releases wrote the four hash bytes of the holder name without leading zeros.
    @Test(arguments: [
        ("root@vm d5f5b074", "root@vm d5f5b074", true), ("root@vm 5f5074", "root@vm 05f50704", false),
        ("root@vm 5f574", "root@vm 05f50704", true), ("root@vm 0a01", "root@vm 000a0001", true),
        ("root@other d5f5b074", "root@vm d5f5b074", false),
    ])
    func `a machine recognizes its own shared state, also in the oldest holder format`(
        written: String,
        holder: String,
        isOwn: Bool
    ) {
        let state = RunStateStoredInCluster(run: .first, holder: written, user: "ops@a", savedAt: RunSimulation.start)
        #expect(state.isWritten(by: holder) == isOwn)
    }

    @Test(arguments: 1...UInt64(TestThoroughness.cases(2, of: 10)))
    func `after any crash, the state in the cluster restores the same run as the journal`(seed: UInt64) throws {
        var random = SplitMix(seed: seed)
        var voyage = RunSimulation(seed: seed, workers: 8, apps: 3, waveSize: 1 + random.below(3))
        voyage.outline.maxFailures = 2
        voyage.outline.undoesFailures = random.chance(50)
        voyage.allowUndo()
        (voyage.outline.waves[0].isCanary, voyage.outline.soak) = (true, .seconds(60))
        voyage.change { $0.faults = SimulatedWorld.FaultSettings(stepFails: 10, neverReady: 5) }
        var attempts = 0
        for attempt in 1... {
            let conclusion = try voyage.runProcess(dyingAt: voyage.crashPoints + 1 + random.below(60))
            let events = voyage.state.journal.compactMap { line in
                line.event.map { TimestampedRunEvent(at: line.at, event: $0) }
            }
            let kept = try Self.kept(events, of: voyage.outline)
            let whole = Self.fold(events, voyage.outline)
            let taken = Self.fold(kept.replayEvents, voyage.outline)
            Self.expect(taken, toBeAs: whole, "seed \(seed), attempt \(attempt)")
            // Store and restore once more, as the new holder would.
            let again = try Self.kept(kept.replayEvents, of: voyage.outline)
            Self.expect(Self.fold(again.replayEvents, voyage.outline), toBeAs: whole, "again, seed \(seed), \(attempt)")
            attempts += 1
            if conclusion == .finished { break }
            voyage.change { $0.switchOn() }
            try #require(attempt < 300)
        }
        #expect(attempts > 3)
    }

    private static func expect(_ taken: RunView, toBeAs whole: RunView, _ comment: Comment) {
        #expect(taken.waveIndex == whole.waveIndex, comment)
        #expect(taken.spec.waves.map(\.nodes) == whole.spec.waves.map(\.nodes), comment)
        #expect(taken.spec.waves.map(\.number) == whole.spec.waves.map(\.number), comment)
        #expect(taken.recorded.isAdmitted == whole.recorded.isAdmitted, comment)
        #expect(
            taken.recorded.healthyPodsAtWaveStart == whole.recorded.healthyPodsAtWaveStart
                || !whole.recorded.isAdmitted && whole.recorded.soakEnd == nil,
            comment
        )
        #expect(taken.recorded.soakEnd == whole.recorded.soakEnd, comment)
        #expect(
            taken.recorded.taintedNodes == whole.recorded.taintedNodes && taken.stopReason == whole.stopReason,
            comment
        )
        #expect(taken.conclusion == whole.conclusion && taken.isAborting == whole.isAborting, comment)
        for (name, progress) in whole.nodes {
            let other = taken.nodes[name]
            #expect(other?.phase == progress.phase, "\(comment): \(name)")
            #expect(other?.isCordoned == progress.isCordoned, "\(comment): \(name)")
            #expect(other?.stepsDone == progress.stepsDone && other?.failure == progress.failure, comment)
            #expect(other?.rebootedFrom == progress.rebootedFrom && other?.remark == progress.remark, comment)
            if progress.phase != .recovered { #expect(other?.changedSteps == progress.changedSteps, comment) }
        }
    }

    @Test func `a machine that takes over during a canary's soak time also watches the workloads`() throws {
        let web = WorkloadID(kind: "Deployment", namespace: "shop", name: "web")
        var outline = RunStateMachineConfiguration([["a"], ["b"]], steps: [])
        (outline.waves[0].isCanary, outline.soak) = (true, .seconds(60))
        let events: [RunEvent] = [
            .waveAdmitted(wave: 1, healthy: [WorkloadHealth(workload: web, healthy: 3)]), .cordoned(node: "a"),
            .drained(node: "a"), .verified(node: "a"), .uncordoned(node: "a"), .waveFinished(wave: 1),
        ]
        let kept = try Self.kept(events.map { TimestampedRunEvent(at: RunSimulation.start, event: $0) }, of: outline)
        let taken = Self.fold(kept.replayEvents, outline)
        #expect(taken.recorded.soakEnd == RunSimulation.start + .seconds(60))
        #expect(taken.recorded.healthyPodsAtWaveStart == [web: 3])
    }

    @Test(arguments: [false, true])
    func `a machine that takes over knows which nodes have not started a pod yet`(hasStarted: Bool) throws {
        let outline = RunStateMachineConfiguration([["a"], ["b"]], steps: [])
        var events: [RunEvent] = [
            .waveAdmitted(wave: 1, healthy: []), .cordoned(node: "a"), .drained(node: "a"),
            .probeUnavailable(node: "a", reason: "no right"), .verified(node: "a"), .uncordoned(node: "a"),
            .waveFinished(wave: 1),
        ]
        if hasStarted { events.append(.podStarted(node: "a", pod: PodID(namespace: "shop", name: "web-1"))) }
        let kept = try Self.kept(events.map { TimestampedRunEvent(at: RunSimulation.start, event: $0) }, of: outline)
        #expect((Self.fold(kept.replayEvents, outline).nodes["a"]?.podStartCheck == .awaitsFirstPod) == !hasStarted)
    }

    @Test func `the state of 5,000 nodes and 4,000 workloads fits into a ConfigMap during the whole run`() throws {
        let names = (1...5000).map { "rack-12-machine-\(10_000 + $0)" }
        let waves = stride(from: 0, to: 5000, by: 250).map { Array(names[$0..<$0 + 250]) }
        let outline = RunStateMachineConfiguration(waves, steps: ["drain", "upgrade", "reboot"])
        let health = (1...4000).map { number in
            let id = WorkloadID(kind: "Deployment", namespace: "team-\(number % 200)", name: "service-\(number)-api")
            return WorkloadHealth(workload: id, healthy: 12)
        }
        var (rollout, digest) = (RunView(outline), RunCheckpoint())
        var now = RunSimulation.start
        func add(_ event: RunEvent) {
            now = now + .seconds(3)
            digest.add(TimestampedRunEvent(at: now, event: event), to: rollout.recorded)
            rollout.apply(event, at: now)
        }
        let lists = PlaybookStepsForNodeGroup.lists(of: outline.steps)
        add(
            .sessionStarted(
                by: RunStartOrResumeRecord(user: "ops@laptop", process: 1, release: "1", plan: "abc", steps: lists)
            )
        )
        var largest = 0
        for (index, nodes) in waves.enumerated() {
            let coming = waves[(index + 1)...].flatMap { $0 }
            add(.steering(nodes: coming + nodes))
            add(.steered(nodes: coming, failure: nil))
            add(.waveAdmitted(wave: index + 1, healthy: health))
            for node in nodes {
                add(.cordoned(node: node))
                add(.drained(node: node))
                for (step, name) in ["drain", "upgrade", "reboot"].enumerated() {
                    let output = String(repeating: "a long story ", count: 200)
                    let report = PlaybookStepResult(name: name, outcome: .done, output: output)
                    add(.stepFinished(node: node, step: step, report: report))
                }
                add(.verified(node: node))
                add(.uncordoned(node: node))
            }
            // Measure only every sixth wave.
            if index % 6 == 0 {
                let state = RunStateStoredInCluster(run: .first, holder: "a", user: "ops@laptop", savedAt: now)
                let text = try state.withWaves(of: rollout.recorded, planned: outline.waves).withCheckpoint(digest)
                    .text()
                largest = max(largest, text.utf8.count)
            }
            add(.waveFinished(wave: index + 1))
        }
        // A ConfigMap holds 1 MiB, and the plan for these nodes must fit in too.
        #expect(largest < 750_000, "\(largest) bytes")
    }
}
