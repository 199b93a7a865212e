import ClusterModel
import PlanModel
import Rollout
import Testing

/// Tests when the state machine runs the work between the waves.
struct RunTaskTests {
    private static let first = BetweenWavesTask(name: "facts", point: .beforeFirstNode)
    private static let middle = BetweenWavesTask(name: "network", point: .afterControlPlane)
    private static let last = BetweenWavesTask(name: "applications", point: .afterLastNode)

    /// A run of the control-plane node `a`, and then of the worker `b`.
    private func harness(
        _ tasks: BetweenWavesTask...,
        change: (inout RunStateMachineConfiguration) -> Void = { _ in }
    ) -> StateMachineHarness {
        StateMachineHarness([["a"], ["b"]]) { spec in
            (spec.tasks, spec.controlPlaneNodes) = (tasks, ["a"])
            change(&spec)
        }
    }

    @Test func `each task runs at its point, and no wave starts beside it`() {
        var run = harness(Self.first, Self.middle, Self.last)
        #expect(run.observe() == [.runTask(task: Self.first)])
        #expect(run.observe(after: .seconds(3600)) == [])
        #expect(run.record(.taskFinished(task: Self.first)) == [.validateWave(wave: 1)])
        #expect(run.play(wave: 1, on: "a") == [.runTask(task: Self.middle)])
        #expect(run.record(.taskFinished(task: Self.middle)) == [.validateWave(wave: 2)])
        #expect(run.play(wave: 2, on: "b") == [.runTask(task: Self.last)])
        #expect(run.record(.taskFinished(task: Self.last)) == .end)
    }

    @Test func `a failed task halts the run, and a resumed run tries it again`() {
        var run = harness(Self.first)
        run.observe()
        let reason = "\u{201C}facts\u{201D}: exit status 1"
        #expect(run.record(.taskFailed(task: Self.first, reason: "exit status 1")) == [.halt(reason)])
        #expect(run.record(.halted(reason: "\(reason)"), .resumed) == [.runTask(task: Self.first)])
    }

    @Test func `an interrupted run waits for its task`() {
        var run = harness(Self.first)
        run.observe()
        #expect(run.record(.taskStarted(task: Self.first), .interrupted) == [])
        #expect(run.record(.taskFinished(task: Self.first)) == [.haltOnRequest])
    }

    @Test func `the gates of the start come before the first task`() {
        var run = harness(Self.first) { $0.gates.start = ["approval"] }
        #expect(run.observe() == [.checkGate(gate: "approval", point: .start)])
        #expect(run.record(.gatePassed(gate: "approval", point: .start)) == [.runTask(task: Self.first)])
    }

    @Test func `the gates of waves come before each task, and again after its preparation`() {
        var run = harness(Self.first) { $0.gates.waves = ["alerts"] }
        let check = RunEffect.checkGate(gate: "alerts", point: .task("facts"))
        let passed = RunEvent.gatePassed(gate: "alerts", point: .task("facts"))
        #expect(run.observe() == [check])
        #expect(run.record(passed) == [.runTask(task: Self.first)])
        run.handle(.taskPrepared)
        #expect(run.handle(.dropped(.runTask(task: Self.first))) == [check])
        #expect(run.record(passed, .taskFinished(task: Self.first)) == [.checkGate(gate: "alerts", point: .wave(1))])
    }

    @Test func `a started task pauses when its window closes, if nodes do`() {
        var run = harness(Self.first) { spec in
            spec.windows = MaintenanceWindowSchedule([
                MaintenanceWindow(days: Set(0...6), start: 60, end: 120, zone: .utc)
            ])
            spec.onWindowClose = .pause
        }
        run.replay([.taskStarted(task: Self.first)])
        #expect(!run.observe().contains(.runTask(task: Self.first)))
        #expect(run.observe(after: .seconds(3600)) == [.runTask(task: Self.first)])
    }

    @Test func `outside a window no task starts, but an interrupted one is finished`() {
        let closed: (inout RunStateMachineConfiguration) -> Void = { $0.onlyFinishesStartedNodes = true }
        var waiting = harness(Self.first, change: closed)
        let reason =
            "\u{201C}facts\u{201D} will not start now, because the run was resumed only to finish the nodes that were already out of service"
        #expect(waiting.observe() == [.record(.halted(reason: "\(reason)", code: .awaitsWindow))])
        var started = harness(Self.first, change: closed)
        started.replay([.taskStarted(task: Self.first), .resumed])
        #expect(started.observe() == [.runTask(task: Self.first)])
        var failed = harness(Self.first, change: closed)
        failed.replay([.taskStarted(task: Self.first), .taskFailed(task: Self.first, reason: "why"), .resumed])
        #expect(failed.observe() == [.record(.halted(reason: "\(reason)", code: .awaitsWindow))])
    }

    @Test func `the task after the control plane does not run if one of its nodes was skipped`() {
        var run = harness(Self.middle)
        run.observe()
        run.admit(1)
        let effects = run.record(.skipped(node: "a", because: .unreachable("no route")), .waveFinished(wave: 1))
        #expect(effects == [.halt("\u{201C}network\u{201D} cannot start, because a is not done")])
        #expect(run.record(.halted(reason: "a is not done"), .resumed) == [.validateWave(wave: 2)])
        #expect(run.run.spec.waves.map(\.nodes) == [["a"], ["a"], ["b"]])
        #expect(run.play(wave: 2, on: "a") == [.runTask(task: Self.middle)])
    }

    @Test func `a node that stays cordoned after one version is finished before the tasks of the next`() {
        let task = BetweenWavesTask(name: "network", point: .beforeFirstNode, version: Version("1.34"))
        var run = StateMachineHarness([["a"], ["a"]]) { spec in
            (spec.waves[0].version, spec.waves[1].version) = (Version("1.33"), Version("1.34"))
            (spec.tasks, spec.maxFailures) = ([task], 2)
        }.begun(.emptied())
        let effects = run.record(.failed(.inMaintenance, "exit status 1"), .waveFinished(wave: 1))
        #expect(effects == [.halt("\u{201C}network\u{201D} cannot start, because a is not done")])
        run.record(.halted(reason: "a is not done"), .resumed)
        #expect(run.run.spec.waves.map(\.version?.minor) == [33, 33, 34])
    }

    @Test(arguments: [false, true]) func `no node starts early across a task`(hasTask: Bool) {
        var run = harness(hasTask ? Self.middle : Self.last) { $0.pace = .eager }
        run.observe()
        let effects = run.admit(1) + run.record(.emptied()) + run.observe(after: .seconds(60))
        #expect(effects.earlyStartCandidates.isEmpty == hasTask)
    }

    @Test func `a controller is upgraded only after all nodes of the version before, and cannot be skipped`() {
        let machine = NonNodeControlPlaneMachine(name: "k0s-1", address: "10.0.0.5", role: .controller)
        let task = BetweenWavesTask(name: "k0s-1", point: .beforeFirstNode, version: Version("1.34"), machine: machine)
        var run = StateMachineHarness([["a"], ["a"]]) { spec in
            (spec.waves[0].version, spec.waves[1].version, spec.tasks) = (Version("1.33"), Version("1.34"), [task])
        }.begun([.skipRequested(node: "k0s-1", by: "ops")])
        let effects = run.record(.skipped(node: "a", because: .unreachable("no route")), .waveFinished(wave: 1))
        #expect(effects == [.halt("k0s-1 cannot start, because a is not done")])
    }

    @Test func `a skipped machine is skipped for all versions`() {
        let machine = NonNodeControlPlaneMachine(name: "etcd-1", address: "10.0.0.5", role: .etcd)
        let tasks = ["1.33", "1.34"].map {
            BetweenWavesTask(name: "etcd-1", point: .beforeFirstNode, version: Version($0), machine: machine)
        }
        var run = harness(tasks[0], tasks[1])
        run.replay([.skipRequested(node: "etcd-1", by: "ops")])
        let reason = NodeSkipReason.requested(by: "ops").text
        #expect(run.observe() == [.record(.taskSkipped(task: tasks[0], reason: reason))])
        let next = run.record(.taskSkipped(task: tasks[0], reason: reason))
        #expect(next == [.record(.taskSkipped(task: tasks[1], reason: reason))])
    }
}
