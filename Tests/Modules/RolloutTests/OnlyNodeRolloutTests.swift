import ClusterModel
import PlanModel
import Rollout
import Testing

/// Tests the drain and the return of a cluster's only node.
struct OnlyNodeRolloutTests {
    private func machine(nodes: Int, _ waivers: [Waiver]) -> StateMachineHarness {
        let budget = DisruptionBudget(
            id: BudgetID(namespace: "shop", name: "web"),
            selector: LabelSelector(matchLabels: ["app": "web"]),
            rule: .minAvailable(.count(2))
        )
        return StateMachineHarness(pods: .web(on: "a", "a")) { $0.waivers = waivers }
            .begun { ($0.budgets, $0.nodes) = ([budget], Array($0.nodes.prefix(nodes))) }
    }

    @Test(arguments: ["shop/web", "a"])
    func `under a waived PDB, all pods are deleted at once`(subject: String) {
        var machine = machine(nodes: 1, [.agreed(.oneNodeBudget, subject)])
        let waiver = "one-node-budget is waived for \(subject): agreed"
        let deletions = ["p", "q"].map { RunEffect.delete(node: "a", pod: .shop($0), uid: $0, waiver: "\(waiver)") }
        #expect(machine.record(.cordoned(node: "a")) == deletions)
    }

    @Test(arguments: [(1, "shop/other"), (2, "shop/web"), (2, "a")])
    func `no pod is deleted for another PDB's waiver, or in a larger cluster`(nodes: Int, subject: String) {
        var machine = machine(nodes: nodes, [.agreed(.oneNodeBudget, subject)])
        #expect(machine.record(.cordoned(node: "a")) == [.eviction(of: "p"), .eviction(of: "q")])
    }

    @Test func `the node is uncordoned before its DaemonSet pods are Ready, and the wave waits for them`() {
        let logs = WorkloadID(kind: "DaemonSet", namespace: "kube-system", name: "logs")
        var machine = StateMachineHarness(pods: [.named("logs-x", on: "a", of: logs)])
        (machine.workloads, machine.nodes) = ([Workload(id: logs, replicas: 1)], [machine.nodes[0]])
        machine = machine.begun([.readinessRecorded(node: "a", readiness: NodeReadiness(agents: [logs]))] + .emptied())
        machine.pods[0].ready = false
        machine.observe()
        #expect(machine.record(.patched()) == [.record(.verified(node: "a"))])
        #expect(machine.record(.verified(node: "a"), .uncordoned(node: "a")).isEmpty)
        #expect(
            machine.run.waveWaitDescription()?.reason
                == "DaemonSet kube-system/logs has too few healthy pods (0 of 1)"
        )
        machine.pods[0].ready = true
        #expect(machine.observe() == [.record(.waveFinished(wave: 1))])
    }
}
