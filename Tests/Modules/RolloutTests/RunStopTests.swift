import ClusterModel
import Rollout
import Testing

/// Tests what happens to nodes with started or finished maintenance when a run stops.
struct RunStopTests {
    private let gateCheck = RunEffect.checkGate(gate: "driver", point: .node("a"))
    private let closed = RunEvent.gateFailed(gate: "driver", point: .node("a"), reason: "no driver")

    /// The maintenance of node `a` is finished, and its gate has not opened yet.
    private func maintained(_ last: RunEvent...) -> StateMachineHarness {
        StateMachineHarness { $0.gates = HealthGatesByTrigger(nodes: ["driver"]) }.begun(.afterFirstStep + last)
    }

    @Test func `a stopping run does not uncordon a node before its gate has opened`() {
        var machine = maintained(.interrupted)
        #expect(machine.record(.verified(node: "a")) == [gateCheck])
        #expect(machine.record(closed) == [.haltOnRequest])
        #expect(machine.run.recorded.cordonedNodes == ["a"])
    }

    @Test func `a hurried stop halts without checking the node's gate`() {
        var machine = maintained(.interrupted, .quickStopRequested)
        #expect(machine.record(.verified(node: "a")) == [.haltOnRequest])
    }

    @Test func `an abort checks the gate again, and leaves the node cordoned if it stays closed`() {
        var machine = maintained(.verified(node: "a"), closed, .halted(reason: "no driver"))
        #expect(machine.record(.aborting(by: "kim")) == [gateCheck])
        var open = machine
        #expect(open.record(.gatePassed(gate: "driver", point: .node("a"))) == [.uncordon(node: "a")])
        #expect(machine.record(closed) == [.record(.aborted)])
        #expect(machine.run.nodes["a"]?.remark?.description.contains("no driver") == true)
    }

    @Test func `a node whose uncordon failed before its maintenance is maintained after a resume`() {
        var machine = StateMachineHarness().begun()
        #expect(machine.record(.interrupted, .cordoned(node: "a")) == [.uncordon(node: "a")])
        #expect(machine.record(.failed(.returning, "may not be uncordoned")) == [.haltOnRequest])
        #expect(machine.record(.halted(reason: "interrupted"), .resumed) == [.validateWave(wave: 1)])
        #expect(machine.admit(1) == [.cordon(node: "a")])
    }

    @Test func `after a crash, a draining node needs a new proof, and is uncordoned without one`() {
        var machine = StateMachineHarness(pods: .web(on: "a", "b")).begun()
        #expect(machine.record(.cordoned(node: "a"), .resumed) == [.validateWave(wave: 1)], "no pod leaves before")
        var refuted = machine
        #expect(refuted.handle(.validationFailed(wave: 1, reason: "cp-2 is not Ready")) == [.uncordon(node: "a")])
        #expect(machine.admit(1) == [.eviction(of: "p")])
    }

    @Test func `a node that refuses the login blocks no other node, and is named at the end`() {
        var machine = StateMachineHarness([["a"], ["b"]]).begun()
        let reason = NodeSkipReason.unreachable("login refused")
        #expect(machine.record(.skipped(node: "a", because: reason)) == [.record(.waveFinished(wave: 1))])
        #expect(machine.record(.waveFinished(wave: 1)) == [.validateWave(wave: 2)])
        #expect(
            machine.play(wave: 2, on: "b") == [
                .halt("no nodes are left to start, but a problem remains on a: \(reason.text)")
            ]
        )
    }

    @Test func `a resume cancels an unfinished abort`() {
        var machine = StateMachineHarness([["a"], ["b"]]).begun(.maintained())
        machine.record(.waveFinished(wave: 1), .aborting(by: "kim"), .halted(reason: "a is not back"), .resumed)
        #expect(machine.record(.interrupted) == [.haltOnRequest])
    }

    @Test func `after a crash, nodes that were drained ahead still respect maxOut`() {
        let nodes = ["a", "b", "c"]
        var machine = StateMachineHarness([nodes]) {
            ($0.maxOut, $0.drainAhead, $0.pace, $0.maxFailures) = (.count(1), .count(2), .eager, 2)
        }.begun(nodes.map(RunEvent.cordoned) + nodes.map(RunEvent.drained))
        let services = machine.record(.resumed) + machine.observe()
        #expect(services == [.step(0)])
        #expect(machine.record(.failed(.inMaintenance, "exit status 1")) == [.step(0, on: "b")], "it holds no place")
    }

    /// The reason why an abort leaves node `a` cordoned. The node has finished the first of two steps before `events`.
    private func reasonToLeave(after events: [RunEvent]) -> String? {
        var machine = StateMachineHarness(steps: ["patch", "restart"]).begun()
        machine.replay(.afterFirstStep + events)
        for case .record(.leftCordoned(_, let reason)) in machine.record(.aborting(by: "kim")) {
            return reason.description
        }
        return nil
    }

    @Test func `a step counts as begun only if the process may have died in it`() {
        let done = "step 1 of 2, “patch”, has already run and has no undo script"
        let half = "step 2 of 2, “restart”, may have partly run and has no undo script"
        let stop: [RunEvent] = [.interrupted, .quickStopRequested, .halted(reason: "interrupted")]
        #expect(reasonToLeave(after: stop) == done)
        #expect(reasonToLeave(after: stop + [.aborting(by: "kim")]) == done, "that abort died")
        #expect(reasonToLeave(after: [.interrupted, .quickStopRequested]) == half)
        #expect(reasonToLeave(after: stop + [.resumed]) == half)
    }
}
