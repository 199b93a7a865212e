import ClusterModel
import PlanModel
import Planning
import Rollout
import Testing

struct SteeringTaintTests {
    private let waves = [["a"], ["b"], ["c"]]
    private let written = RunEvent.steering(nodes: ["b", "c"])
    private let marking = RunEffect.steer(nodes: ["b", "c"], taint: ["b", "c"], untaint: [])

    private func marked(_ nodes: String...) -> RunEvent { .steered(nodes: nodes, failure: nil) }

    @Test func `later nodes are recorded and tainted before the first proof, and untainted before their wave`() {
        var machine = StateMachineHarness(waves) { $0.steers = true }
        #expect(machine.observe() == [.record(written)])
        #expect(machine.record(written) == [marking])
        #expect(machine.handle(.tick).isEmpty, "the marks are being set")
        #expect(machine.record(marked("b", "c")) == [.validateWave(wave: 1)])
        #expect(machine.play(wave: 1, on: "a") == [.steer(nodes: ["c"], taint: [], untaint: ["b"])])
        #expect(machine.record(marked("c")) == [.validateWave(wave: 2)])
        #expect(machine.play(wave: 2, on: "b") == [.steer(nodes: [], taint: [], untaint: ["c"])])
        machine.admit(3)
        #expect(machine.record(.maintained("c") + [marked(), .waveFinished(wave: 3)]) == .end)
    }

    @Test func `a halt waits until the steering taints are removed`() {
        var machine = StateMachineHarness(waves) { $0.steers = true }
        machine.observe()
        machine.record(written, marked("b", "c"), .admitted(0), .interrupted, .cordoned(node: "a"))
        #expect(machine.record(.uncordoned(node: "a")) == [.steer(nodes: [], taint: [], untaint: ["b", "c"])])
        #expect(machine.record(marked()) == [.haltOnRequest])
    }

    @Test(arguments: [false, true])
    func `a run that was killed while tainting sets all steering taints again`(isConfirmed: Bool) {
        var machine = StateMachineHarness(waves) { $0.steers = true }
        machine.replay(isConfirmed ? [written, marked("b", "c"), .resumed] : [written, .resumed])
        #expect(machine.observe() == [marking])
        machine.record(marked("b", "c"), .interrupted)
        #expect(machine.run.recorded.taintedNodes == ["b", "c"])
    }

    @Test func `without steering, no node is tainted`() {
        var machine = StateMachineHarness(waves)
        #expect(machine.observe() == [.validateWave(wave: 1)])
        #expect(machine.run.recorded.taintedNodes.isEmpty)
    }

    @Test func `nodes of a later hop are not tainted`() {
        let hops = zip(waves, ["1.31", "1.31", "1.32"]).enumerated().map { number, hop in
            Wave(number: number + 1, rounds: 1, nodes: hop.0, moves: [], version: Version(hop.1))
        }
        #expect(PreferNoScheduleTaintPlanner.nodes(of: hops, at: 0) == ["b"])
        #expect(
            PreferNoScheduleTaintPlanner.nodes(of: hops, at: 1).isEmpty
                && PreferNoScheduleTaintPlanner.nodes(of: hops, at: 3).isEmpty
        )
    }
}
