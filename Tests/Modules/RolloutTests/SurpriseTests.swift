import ClusterModel
import PlanModel
import Testing

@testable import Rollout

/// After something that the plan did not predict, no further node starts.
struct SurpriseTests {
    private static let vault = WorkloadID.shop("StatefulSet", "vault")
    private static let outage = "x became NotReady during maintenance of a"

    /// `x` is no node of the plan.
    private func cluster() -> StateMachineHarness {
        var machine = StateMachineHarness([["a"], ["b"], ["c"]])
        machine.nodes.append(Node(name: "x", allocatable: ResourceAmounts(pods: 10)))
        machine.observe()
        return machine
    }

    /// Maintains the node of a wave. `x` turns NotReady during its step.
    private func maintain(_ node: String, wave: Int, _ machine: inout StateMachineHarness, isBackInStep: Bool = false) {
        machine.admit(wave)
        machine.record(.emptied(node))
        machine.handle(.stepStarted(node: node))
        set(isReady: false, &machine)
        if isBackInStep { set(isReady: true, &machine) }
        machine.record(.patched(node), .verified(node: node), .uncordoned(node: node), .waveFinished(wave: wave))
    }

    @discardableResult private func set(isReady: Bool, _ machine: inout StateMachineHarness) -> [RunEffect] {
        machine.nodes[3].ready = isReady
        return machine.observe()
    }

    @Test func `a node that turns NotReady beside the maintenance holds the next wave until it is back`() {
        var machine = cluster()
        maintain("a", wave: 1, &machine)
        #expect(machine.observe(after: .seconds(300)).isEmpty)
        #expect(machine.run.waveWaitDescription()?.reason.description == Self.outage)
        #expect(set(isReady: true, &machine) == [.validateWave(wave: 2)])
    }

    @Test func `a cordon explains such an outage`() {
        var machine = cluster()
        maintain("a", wave: 1, &machine)
        machine.nodes[3].unschedulable = true
        #expect(machine.observe() == [.validateWave(wave: 2)])
    }

    @Test func `an outage that lasts halts the run, and fails no node`() {
        var machine = cluster()
        maintain("a", wave: 1, &machine)
        let reason = "\(Self.outage); fix or cordon the NotReady node"
        #expect(machine.observe(after: .seconds(601)) == [.record(.drifted(reason: "\(reason)"))])
    }

    @Test func `a node that was down before the steps holds nothing`() {
        var machine = cluster()
        set(isReady: false, &machine)
        #expect(machine.play(wave: 1, on: "a") == [.validateWave(wave: 2)])
    }

    @Test(arguments: [false, true])
    func `a node that follows two maintained nodes halts the run, unless it comes back by itself`(isBackInStep: Bool) {
        var machine = cluster()
        for (wave, node) in zip(1..., ["a", "b"]) {
            maintain(node, wave: wave, &machine, isBackInStep: isBackInStep)
            set(isReady: true, &machine)
        }
        let reason = machine.run.waveWaitDescription()?.reason.description ?? ""
        #expect(
            reason.hasPrefix(
                "nodes that were not in maintenance became NotReady in two consecutive waves: \(Self.outage); x"
            )
                != isBackInStep
        )
    }

    @Test func `a node that goes down with two maintained nodes halts the run, although it is back first`() {
        var machine = cluster()
        for (index, node) in ["a", "b"].enumerated() {
            machine.admit(index + 1)
            machine.record(.emptied(node))
            machine.handle(.stepStarted(node: node))
            machine.nodes[index].ready = false
            set(isReady: false, &machine)
            set(isReady: true, &machine)
            machine.nodes[index].ready = true
            machine.observe()
            machine.record(
                .patched(node),
                .verified(node: node),
                .uncordoned(node: node),
                .waveFinished(wave: index + 1)
            )
        }
        #expect(machine.run.waveWaitDescription()?.reason.description.contains(Self.outage) == true)
    }

    @Test(arguments: ["b", "c"])
    func `after a drain has failed at a PDB, only a node without pods under it starts`(other: String) {
        var machine = StateMachineHarness([["a"], ["b"]], pods: .web(on: "a", other))
        let selector = LabelSelector(matchLabels: ["app": "web"])
        machine.budgets = [
            DisruptionBudget(
                id: BudgetID(namespace: "shop", name: "web"),
                selector: selector,
                rule: .minAvailable(.count(2))
            )
        ]
        machine = machine.begun([.cordoned(node: "a"), .failed(.draining, "not drained"), .uncordoned(node: "a")])
        let reason = "PDB shop/web blocked the drain of a and is likely to block the drain of b too"
        let next: RunEffect = other == "b" ? .record(.drifted(reason: "\(reason)")) : .validateWave(wave: 2)
        #expect(machine.record(.waveFinished(wave: 1)) == [next])
    }

    @Test(arguments: ["b", "c"])
    func `after a webhook has denied a drain, only a node without pods of that workload starts`(other: String) {
        let pods: [Pod] = .web(on: "a", other)
        let denial = RunEvent.evictionRefused(
            node: "a",
            pod: pods[0].id,
            uid: pods[0].uid,
            reason: "denied",
            retryAt: StateMachineHarness.start + .seconds(60)
        )
        var machine = StateMachineHarness([["a"], ["b"]], pods: pods)
            .begun([.cordoned(node: "a"), denial, .failed(.draining, "not drained"), .uncordoned(node: "a")])
        let reason = "evictions of \(StateMachineHarness.web) were denied on a, so the drain of b is likely to fail too"
        let next: RunEffect = other == "b" ? .record(.drifted(reason: "\(reason)")) : .validateWave(wave: 2)
        #expect(machine.record(.waveFinished(wave: 1)) == [next])
    }

    @Test(arguments: ["old", "new"])
    func `no node starts after the claim of an evicted pod has got another volume`(name: String) {
        let claim = ClaimID(namespace: "shop", name: "data")
        var machine = StateMachineHarness([["a"], ["b"]], pods: .web(on: "a", "c")).begun([.cordoned(node: "a")]) {
            $0.pods[0].claims = [claim.name]
            $0.volumes = [Volume(claim: claim, binding: .bound(volume: "old"))]
        }
        machine.pods[0].node = "c"
        machine.volumes[0].binding = .bound(volume: name)
        machine.observe()
        let next = machine.record(.maintained("a") + [.waveFinished(wave: 1)])
        let reason = """
            PVC shop/data was recreated after the eviction of its pod, and is bound to new instead of old; check its \
            data before you resume
            """
        #expect(next == [name == "new" ? .record(.drifted(reason: "\(reason)")) : .validateWave(wave: 2)])
    }

    @Test func `no pod is evicted while the controller manager is down`() {
        let manager = Pod.named("kube-controller-manager-c", on: "c", of: .shop("Node", "c")) { $0.isMirror = true }
        var machine = StateMachineHarness(pods: .web(on: "a", "b") + [manager]).begun()
        machine.handle(.clusterChanged(.podGone(manager.id, uid: manager.uid)))
        #expect(machine.record(.cordoned(node: "a")).isEmpty)
        #expect(machine.handle(.clusterChanged(.pod(manager))).isEmpty)
        #expect(machine.observe(after: .seconds(30)) == [.eviction(of: "p")])
    }

    /// `vault-0` was not Ready on `a`, and its replacement is not either.
    private func afterReplacement(crashed: Bool) -> StateMachineHarness {
        let member = Pod.named("vault-0", on: "a", ready: false, of: Self.vault) {
            $0.lastExitReason = crashed ? "Error" : nil
        }
        var machine = StateMachineHarness([["a"], ["b"]], pods: [member]) { $0.defaultBudget = nil }
        machine.workloads = [Workload(id: Self.vault, replicas: 1)]
        machine = machine.begun()
        #expect(machine.record(.cordoned(node: "a")) == [.eviction(of: "vault-0")])
        (machine.pods[0].uid, machine.pods[0].node) = ("new", "c")
        machine.replay([.evicted("vault-0"), .gone("vault-0")] + .maintained() + [.waveFinished(wave: 1)])
        return machine
    }

    @Test func `a member that ran without being Ready needs a Ready replacement`() {
        var machine = afterReplacement(crashed: false)
        #expect(machine.observe().isEmpty)
        var waiting = machine
        let reason =
            "shop/vault-0 was replaced, and the new pod is not Ready; check that the replacement works before you resume"
        #expect(waiting.observe(after: .seconds(901)) == [.record(.drifted(reason: "\(reason)"))])
        machine.pods[0].ready = true
        #expect(machine.observe() == [.validateWave(wave: 2)])
    }

    @Test func `a member that crashed before needs none`() {
        var machine = afterReplacement(crashed: true)
        #expect(machine.observe() == [.validateWave(wave: 2)])
    }

    @Test func `a node that is uncordoned before it has passed its checks is cordoned again`() {
        var machine = StateMachineHarness().begun(.emptied())
        machine.nodes[0].ready = false
        machine.observe()
        machine.record(.patched())
        machine.showsCordons = false
        #expect(machine.observe() == [.cordon(node: "a")])
    }
}
