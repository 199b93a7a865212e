import ClusterModel
import PlanModel
import Rollout
import Testing

/// Tests external cordons and holds during a run, and waves that cannot be validated.
struct ExternalMaintenanceTests {
    @Test func `an externally cordoned node is postponed, and skipped in the end`() {
        var machine = StateMachineHarness([["a"], ["b"]], steps: [])
        machine.nodes[0].unschedulable = true
        #expect(machine.observe() == [.validateWave(wave: 1)])
        machine.record(.replanned(reason: "a is cordoned", waves: ["b", "a"].map { .init(rounds: 1, nodes: [$0]) }))
        machine.admit(1)
        machine.record(.emptied("b") + [.verified(node: "b"), .uncordoned(node: "b")])
        let skip = RunEvent.skipped(
            node: "a",
            reason: "was cordoned by someone else after the plan was created, so Evenkeel left it unchanged"
        )
        #expect(machine.record(.waveFinished(wave: 1)) == [.record(skip)])
        #expect(machine.record(skip) == [.record(.waveFinished(wave: 2))])
    }

    @Test func `a hold lasts until its wall-clock end, even after the clock was set back`() {
        let end = StateMachineHarness.start + .seconds(60 - 600)
        var early = StateMachineHarness { $0 = $0.convertedToRunClock(aheadBy: .seconds(600)) }
        early.nodes[0].externalMaintenance = NodeMaintenanceByOthers(
            by: "Kim",
            marker: KeepNodeInServiceAnnotation.annotation,
            state: .holding
        )
        early.nodes[0].externalMaintenance?.until = end
        var late = early
        #expect(early.observe(after: .seconds(59)) == [.record(.skipped(node: "a", because: .held(until: end)))])
        #expect(late.observe(after: .seconds(60)) == [.validateWave(wave: 1)])
    }

    /// The result after the first wave has failed validation for the whole timeout.
    private func unproven(_ machine: StateMachineHarness) -> (waves: [PlannedWave], reason: String, halts: Bool) {
        var machine = machine
        machine.observe()
        #expect(machine.observe(after: .seconds(901)).isEmpty, "its proof is still being made")
        return switch machine.handle(.validationFailed(wave: 1, reason: "web is spent")).first {
        case .record(.replanned(let reason, let waves))?: (waves, reason.description, false)
        case .record(.halted(let reason, _))?: ([], reason.description, true)
        default: ([], "", false)
        }
    }

    @Test func `a wave that cannot be proven lets the others go first`() {
        let (waves, reason, _) = unproven(StateMachineHarness([["a"], ["b"]], pods: .web(on: "b", "c")))
        #expect(waves.map(\.nodes) == [["b"], ["a"]])
        #expect(reason.hasSuffix(", and has been postponed until last: web is spent"), "\(reason)")
    }

    @Test func `an unproven worker wave is moved behind the other waves of the same version`() {
        var machine = StateMachineHarness([["a"], ["b"], ["c"]], pods: .web(on: "b", "c")) {
            for (index, text) in ["1.35", "1.35", "1.36"].enumerated() { $0.waves[index].version = Version(text) }
        }
        let waves = unproven(machine).waves
        #expect(waves.map(\.nodes) == [["b"], ["a"], ["c"]] && waves.map(\.version) == ["v1.35", "v1.35", "v1.36"])
        machine.nodes[0].labels = ["node-role.kubernetes.io/control-plane": ""]
        #expect(unproven(machine).halts, "no worker goes before the control plane")
    }
}
