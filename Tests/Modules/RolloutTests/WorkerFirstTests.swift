import ClusterModel
import Testing

@testable import Rollout

/// The plan has the worker `a`, the control-plane node `b`, and the worker `c`.
struct WorkerFirstTests {
    private func cluster(_ waves: [[String]] = [["a"], ["b"], ["c"]]) -> StateMachineHarness {
        var machine = StateMachineHarness(waves) { $0.startsWithOneNode = true }
        machine.nodes[1].labels["node-role.kubernetes.io/control-plane"] = ""
        machine.observe()
        return machine
    }

    @Test func `the control plane follows a worker that has passed`() {
        var machine = cluster()
        #expect(machine.play(wave: 1, on: "a") == [.validateWave(wave: 2)])
    }

    @Test func `another worker takes the place of a skipped one`() {
        var machine = cluster()
        let effects = machine.record(.skipped(node: "a", because: .notNeeded), .waveFinished(wave: 1))
        let waves = ["c", "b"].map { PlannedWave(rounds: 1, nodes: [$0]) }
        let reason = "c now comes before b, so that the playbook is tested on a worker first"
        #expect(effects == [.record(.replanned(reason: "\(reason)", waves: waves))])
    }

    @Test func `a stored plan that begins with the control plane keeps its order`() {
        var machine = cluster([["b"], ["a"]])
        #expect(machine.run.waveWaitDescription()?.reason.description == "checking wave 1 against the live cluster")
        #expect(machine.observe().isEmpty)
    }
}
