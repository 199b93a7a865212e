import ClusterModel
import PlanModel
import Rollout
import Testing

/// Tests that the next action follows from recorded facts, and that each wait has its true reason and an end.
struct RunRuleTests {
    /// Older releases recorded the phase `returning` for any request that the API refused while the run stopped.
    @Test(arguments: NodePhase.allCases)
    func `a resumed node continues with its next step, whatever phase its failure names`(phase: NodePhase) {
        var machine = StateMachineHarness(steps: ["patch", "restart"]).begun(.afterFirstStep)
        machine.record(.drifted(reason: "401"), .failed(phase, "401"), .halted(reason: "401"))
        #expect(machine.record(.resumed) == [.step(1)])
    }

    @Test(arguments: NodePhase.allCases)
    func `a resumed node must pass its checks, whatever phase its failure names`(phase: NodePhase) {
        var machine = StateMachineHarness().begun(.afterFirstStep) { $0.nodes[0].ready = false }
        #expect(machine.record(.failed(phase, "401"), .halted(reason: "401"), .resumed) == [])
        #expect(machine.run.waitDescription(of: "a")?.reason == "not Ready yet")
    }

    @Test func `a node that is drained again after its last step must pass its checks`() {
        var machine = StateMachineHarness().begun(.afterFirstStep) { $0.nodes[0].ready = false }
        machine.record(.failed(.verifying, "not Ready"), .halted(reason: "not Ready"), .uncordoned(node: "a"), .resumed)
        machine.admit(1)
        #expect(machine.record(.emptied()) == [])
        #expect(machine.run.waitDescription(of: "a")?.reason == "not Ready yet")
    }

    @Test func `a resumed wave asks its gates when its node in maintenance is back`() {
        var machine = StateMachineHarness([["a", "b"]]) { $0.gates.waves = ["ceph"] }
        machine.replay([.admitted(0), .cordoned(node: "b")] + .emptied() + [.uncordoned(node: "b"), .resumed])
        #expect(machine.observe() == [.step(0)])
        let effects = machine.record(.patched(), .verified(node: "a"), .uncordoned(node: "a"))
        #expect(effects == [.checkGate(gate: "ceph", point: .wave(1))])
    }

    @Test func `a stopping run halts although a removed node stays cordoned`() {
        var machine = StateMachineHarness { $0.returnsNodes = false }.begun(.afterFirstStep)
        #expect(machine.record(.interrupted, .verified(node: "a"), .retired(node: "a")) == [.haltOnRequest])
    }

    @Test func `a resumed run does not wait for a node that it checks again only in its last wave`() {
        var machine = StateMachineHarness([["a"], ["b"]]) {
            ($0.maxFailures, $0.podCheck) = (2, PodStartCheckOptions(notReadyDelay: .zero))
        }
        machine.replay(
            [.admitted(0)] + .afterFirstStep + [.failed(.verifying, "no pod"), .waveFinished(wave: 1), .resumed]
        )
        #expect(machine.observe() == [.validateWave(wave: 2)])
    }

    @Test func `a wave after the canary that never becomes safe halts the run`() {
        var machine = StateMachineHarness([["a"], ["b"]]) { ($0.waves[0].isCanary, $0.soak) = (true, .seconds(60)) }
        machine.observe()
        for case .record(let pause) in machine.play(wave: 1, on: "a") { machine.record(pause) }
        #expect(machine.observe(after: .seconds(60)) == [.validateWave(wave: 2)])
        let halt = RunEvent.halted(
            reason: "wave 2 was still not safe to start after 15 min: no room",
            code: .notProven
        )
        #expect(machine.handle(.validationFailed(wave: 2, reason: "no room"), after: .seconds(901)) == [.record(halt)])
    }

    @Test func `a gate that passed before a wave's node went down is checked again before the next wave`() {
        var machine = StateMachineHarness([["a"], ["b"]]) {
            ($0.pace, $0.gates) = (.eager, HealthGatesByTrigger(waves: ["ceph"]))
        }
        machine.observe()
        machine.record(.gatePassed(gate: "ceph", point: .wave(1)))
        let gate = RunEffect.checkGate(gate: "ceph", point: .wave(2))
        #expect(machine.admit(1) == [.cordon(node: "a")])
        #expect(machine.record(.maintained() + [.waveFinished(wave: 1)]) == [gate])
    }

    @Test func `a stopping run halts although a maintained node has left the cluster`() {
        var machine = StateMachineHarness().begun([.cordoned(node: "a"), .drained(node: "a")])
        machine.nodes.removeAll { $0.name == "a" }
        machine.observe()
        machine.record(.patched(), .interrupted)
        let skip = RunEvent.skipped(node: "a", reason: "the node is no longer in the cluster")
        #expect(machine.observe(after: .seconds(601)) == [.record(skip)])
        #expect(machine.record(skip) == [.haltOnRequest])
    }

    @Test func `a pod that waits for an eviction slot does not blame its PDB`() {
        var machine = StateMachineHarness([["a", "b"]], pods: .web(on: "a", "b") + [.named("r", on: "c")]) {
            $0.maxConcurrentEvictions = 1
        }
        let (id, web) = (BudgetID(namespace: "shop", name: "web"), LabelSelector(matchLabels: ["app": "web"]))
        machine.budgets = [DisruptionBudget(id: id, selector: web, rule: .maxUnavailable(.count(2)))]
        machine = machine.begun([.cordoned(node: "a"), .cordoned(node: "b"), .evicted("p")])
        #expect(
            machine.run.waitDescription(of: "b")?.reason == "eviction of shop/q is deferred by the podsAtOnce limit"
        )
    }
}
