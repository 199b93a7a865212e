import ClusterModel
import Rollout
import Testing

/// Tests a run that the user has limited to end after a given wave.
struct LastWaveTests {
    private let waves = [["a"], ["b"], ["c"]]
    private let reason = "wave 2 is done; stopping as requested"

    @Test func `the run ends after that wave, and a resumed run continues with the next`() {
        var machine = StateMachineHarness(waves) { $0.lastWave = 2 }.begun(.maintained() + [.waveFinished(wave: 1)])
        #expect(machine.play(wave: 2, on: "b") == [.record(.halted(reason: "\(reason)", code: .lastWave))])
        machine.record(.halted(reason: "\(reason)", code: .lastWave))
        #expect(
            machine.run.recorded.haltCode == .lastWave && machine.run.recorded.cordonedNodes.isEmpty
        )
        var next = StateMachineHarness(waves).begun(.maintained() + [.waveFinished(wave: 1)])
        next.play(wave: 2, on: "b")
        #expect(next.record(.halted(reason: "\(reason)", code: .lastWave), .resumed) == [.validateWave(wave: 3)])
        #expect(next.run.recorded.conclusion == nil)
    }

    @Test func `no node after the last wave starts early`() {
        var machine = StateMachineHarness(waves) { ($0.lastWave, $0.pace) = (2, .eager) }
        machine.observe()
        #expect(machine.admit(1).earlyStartCandidates == [["b"]])
    }

    @Test func `a failed node is named in the halt reason, and the run does not count as done`() {
        var machine = StateMachineHarness(waves) { ($0.lastWave, $0.maxFailures) = (2, 2) }.begun(.emptied())
        machine.record(.failed(.inMaintenance, "exit status 1"), .waveFinished(wave: 1))
        #expect(machine.play(wave: 2, on: "b") == [.halt("\(reason), but a: exit status 1")])
        machine.record(.halted(reason: "\(reason), but a: exit status 1"))
        #expect(machine.run.recorded.haltCode == .other)
    }
}
