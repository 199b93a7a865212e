import ClusterModel
import PlanModel
import Rollout
import Testing

/// Tests the state machine with events and their expected effects. There is no I/O, no real clock and no waiting.
struct RunStateMachineTests {
    @Test func `a takeover does not repeat a node that has started early after a resume`() {
        var replay = StateMachineHarness([["a", "b"]]).stateMachine
        let events: [RunEvent] = [
            .waveAdmitted(wave: 1, healthy: []), .resumed, .startedEarly(node: "a", healthy: []), .cordoned(node: "a"),
            .drained(node: "a"), .patched(), .verified(node: "a"), .uncordoned(node: "a"), .recovered(node: "a"),
            .resumed,
        ]
        for event in events { replay.apply(event, at: StateMachineHarness.start) }
        #expect(replay.run.recorded.waveToValidate?.nodes == ["b"])
    }

    @Test func `nothing happens before the cluster is observed, and a wave starts with its proof`() {
        var machine = StateMachineHarness(pods: .web(on: "a", "b"))
        #expect(machine.handle(.tick).isEmpty)
        #expect(machine.observe() == [.validateWave(wave: 1)])
        #expect(machine.observe().isEmpty, "the proof is under way")
    }

    @Test func `a failed proof is retried only after a pause`() {
        var machine = StateMachineHarness(pods: .web(on: "a", "b"))
        machine.observe()
        #expect(machine.handle(.validationFailed(wave: 1)).isEmpty)
        #expect(machine.handle(.tick, after: .seconds(1)).isEmpty)
        #expect(machine.handle(.tick, after: .seconds(2)) == [.validateWave(wave: 1)])
    }

    /// RabbitMQ's operator gives a broker a grace period of a week, but a drain lasts half an hour at most.
    @Test func `a grace period of a week does not make a wave too long for its window`() {
        let window = MaintenanceWindow(days: Set(0...6), start: 0, end: 120, zone: .utc)
        var machine = StateMachineHarness(pods: .web(on: "a", "b")) { $0.windows = MaintenanceWindowSchedule([window]) }
        machine.pods[0].gracePeriod = 604_800
        #expect(machine.observe() == [.validateWave(wave: 1)])
    }

    @Test func `no pod is evicted before every node of the wave is cordoned`() {
        var machine = StateMachineHarness([["a", "b"]], pods: .web(on: "a", "c"))
        machine.observe()
        #expect(Set(machine.admit(1)) == [.cordon(node: "a"), .cordon(node: "b")])
        #expect(machine.record(.cordoned(node: "a")).isEmpty)
        #expect(machine.record(.cordoned(node: "b")).contains(.eviction(of: "p")))
    }

    @Test func `a refused eviction is retried only after its pause`() {
        var machine = StateMachineHarness(pods: .web(on: "a", "b")).begun([.cordoned(node: "a")])
        #expect(machine.record(.refused("p", until: machine.now + .seconds(10))).isEmpty)
        #expect(machine.handle(.tick, after: .seconds(9)).isEmpty)
        #expect(machine.handle(.tick, after: .seconds(2)) == [.eviction(of: "p")])
    }

    @Test func `a node that will return counts as drained once its pods are gone`() {
        var machine = StateMachineHarness(pods: .web(on: "a", "b")).begun([.cordoned(node: "a"), .evicted("p")])
        machine.showsCordons = false
        machine.pods.removeFirst()
        #expect(machine.observe() == [.record(.gone("p"))])
        #expect(machine.record(.gone("p")) == [.record(.drained(node: "a"))])
    }

    @Test func `a failed step keeps the node cordoned and halts the run`() {
        var machine = StateMachineHarness(pods: .web(on: "b", "c")).begun(.emptied())
        let report = PlaybookStepResult(name: "patch", outcome: .failed, failure: "exit status 3")
        machine.record(.stepFinished(node: "a", step: 0, report: report))
        #expect(machine.record(.failed(.inMaintenance, "exit status 3")) == [.halt("a: exit status 3")])
        #expect(machine.run.recorded.cordonedNodes == ["a"])
    }

    @Test func `an interrupted run uncordons the nodes whose maintenance has not begun`() {
        var machine = StateMachineHarness(pods: .web(on: "a", "b")).begun([.cordoned(node: "a"), .evicted("p")])
        #expect(machine.record(.interrupted) == [.uncordon(node: "a")])
        #expect(machine.record(.uncordoned(node: "a")) == [.haltOnRequest])
        #expect(machine.run.recorded.cordonedNodes.isEmpty)
    }

    @Test func `a run ends when its last wave has recovered`() {
        var machine = StateMachineHarness(pods: .web(on: "b", "c")).begun(.afterFirstStep)
        #expect(machine.record(.verified(node: "a")) == [.uncordon(node: "a")])
        #expect(machine.record(.uncordoned(node: "a")) == [.record(.waveFinished(wave: 1))])
        #expect(machine.record(.waveFinished(wave: 1)) == .end)
    }

    // MARK: From a journal

    private func replayed(_ waves: [[String]], _ journal: [RunEvent]) -> StateMachineHarness {
        var machine = StateMachineHarness(waves, pods: .web(on: "b", "c"))
        machine.replay([.admitted(2)] + journal)
        return machine
    }

    /// The journal of a stopped wave of two nodes: `a` was in maintenance, and `b` was uncordoned again.
    private let halfBegun: [RunEvent] = [
        .cordoned(node: "a"), .cordoned(node: "b"), .drained(node: "a"), .interrupted, .uncordoned(node: "b"),
    ]
    private let newPlan = RunEvent.replanned(
        reason: "less room",
        waves: ["c", "b"].map { .init(rounds: 1, nodes: [$0]) }
    )

    @Test func `replaying a journal never repeats a step that is done`() {
        var machine = replayed([["a"]], .afterFirstStep + [.resumed])
        machine.showsCordons = false
        #expect(machine.observe() == [.record(.verified(node: "a"))])
    }

    @Test func `a run resumed in mid-wave proves and maintains the nodes that it had uncordoned`() {
        var machine = replayed([["a", "b"]], halfBegun + [.patched(), .verified(node: "a"), .uncordoned(node: "a")])
        machine.replay([.halted(reason: "interrupted"), .resumed])
        #expect(machine.observe() == [.validateWave(wave: 1)])
        #expect(machine.run.recorded.waveToValidate?.nodes == ["b"])
        #expect(machine.admit(1) == [.cordon(node: "b")])
    }

    @Test func `a started node continues while the rest of its wave waits for a proof`() {
        var machine = replayed([["a", "b"], ["c"]], halfBegun + [.resumed])
        #expect(machine.observe() == [.validateWave(wave: 1), .step(0)])
    }

    @Test func `a replan keeps the node that was already started`() {
        var machine = replayed([["a", "b"], ["c"]], halfBegun + [.resumed, newPlan])
        #expect(machine.run.spec.waves.map(\.nodes) == [["a", "c"], ["b"]])
        #expect(machine.observe().contains(.step(0)))
    }

    /// At the eager pace, `a` is done before its wave is. The run was paused at that point.
    @Test func `a replan does not repeat a finished node`() {
        var machine = replayed([["a", "b"], ["c"]], .maintained())
        machine.replay([.recovered(node: "a"), .interrupted, .resumed, newPlan])
        #expect(machine.run.recorded.waveToValidate?.nodes == ["c"])
        #expect(machine.run.nodes["a"]?.phase == .recovered)
    }

    @Test func `a node that is uncordoned after the run keeps its state`() {
        var machine = replayed([["a", "b"]], .emptied("a") + .emptied("b"))
        machine.replay([.retired(node: "a"), .nodeFailed(node: "b", phase: .inMaintenance, reason: "exit status 3")])
        machine.replay([.finished, .uncordoned(node: "a"), .uncordoned(node: "b")])
        #expect(machine.run.nodes.mapValues(\.phase) == ["a": .returned, "b": .failed])
        #expect(machine.run.recorded.cordonedNodes.isEmpty)
    }
}
