import ClusterModel
import PlanModel
import Rollout
import Testing

/// Tests which pods a run evicts under PDBs, waivers and the policy's own limits.
struct EvictionBudgetTests {
    // MARK: Budgets and their waivers

    private func budget(_ name: String, of labels: Labels, keeping pods: Int) -> DisruptionBudget {
        let id = BudgetID(namespace: "shop", name: name)
        return DisruptionBudget(id: id, selector: LabelSelector(matchLabels: labels), rule: .minAvailable(.count(pods)))
    }

    /// Both pods are on the node, and their PDB allows no eviction.
    private func stuck(_ waivers: [Waiver]) -> StateMachineHarness {
        StateMachineHarness(pods: .web(on: "a", "a")) { $0.waivers = waivers }
            .begun { $0.budgets = [budget("web", of: ["app": "web"], keeping: 2)] }
    }

    @Test func `under a waived PDB, one pod is deleted, and the next only after its replacement is there`() {
        var machine = stuck([.agreed(.impossibleBudget, "shop/web")])
        let waiver = "impossible-budget is waived for shop/web: agreed"
        machine.stateMachine.receive(.recorded(.cordoned(node: "a")), at: machine.now)
        // Every eviction is refused. The run waits a minute so that operators can react.
        var effects = machine.observe()
        while case .evict(_, _, let pod)? = effects.first {
            effects = machine.record(.refused(pod, until: machine.now + .seconds(5)))
        }
        #expect(
            machine.observe(after: .seconds(60)) == [.delete(node: "a", pod: .shop("p"), uid: "p", waiver: "\(waiver)")]
        )
        #expect(machine.record(.deletionAdmitted(node: "a", pod: .shop("p"), uid: "p", waiver: "\(waiver)")).isEmpty)
        machine.pods.removeFirst()
        #expect(machine.observe() == [.record(.gone("p"))])
        #expect(machine.record(.gone("p")).isEmpty)
        machine.pods.append(.named("r", on: "b"))
        #expect(machine.observe() == [.delete(node: "a", pod: .shop("q"), uid: "q", waiver: "\(waiver)")])
    }

    @Test(arguments: [
        [], [Waiver.agreed(.impossibleBudget, "shop/other")], [.agreed(.impossibleBudget, "shop/web", for: .zero)],
    ])
    func `without a valid waiver for the PDB, pods are evicted and never deleted`(waivers: [Waiver]) {
        var machine = stuck(waivers)
        #expect(machine.record(.cordoned(node: "a")) == [.eviction(of: "p"), .eviction(of: "q")])
    }

    @Test(arguments: [(0, true, 0), (1, true, 1), (2, true, 1), (1, false, 0)])
    func `no pod is evicted before the PDB's current status allows a disruption`(
        free: Int,
        isCurrent: Bool,
        evictions: Int
    ) {
        var counted = budget("web", of: ["app": "web"], keeping: 1)
        counted.status = .init(disruptionsAllowed: free, currentHealthy: 2, desiredHealthy: 1, expectedPods: 2)
        counted.status?.isCurrent = isCurrent
        var machine = StateMachineHarness(pods: .web(on: "a", "a")).begun { $0.budgets = [counted] }
        #expect(machine.record(.cordoned(node: "a")).count == evictions)
    }

    // MARK: The last healthy pod, and data

    @Test(arguments: [true, false])
    func `the last healthy pod stays until a replacement is Ready, however loose its limit`(hasPDB: Bool) {
        var machine = StateMachineHarness(pods: .web(on: "a", "a")) { $0.defaultBudget = nil }
            .begun { $0.budgets = hasPDB ? [budget("web", of: ["app": "web"], keeping: 0)] : [] }
        #expect(machine.record(.cordoned(node: "a")).evictedPods == ["p"])
        machine.record(.evicted("p"))
        machine.pods = [.named("q", on: "a"), .named("r", on: "b", ready: false)]
        machine.observe()
        #expect(machine.record(.gone("p")).evictedPods.isEmpty)
        machine.pods[1].ready = true
        #expect(machine.observe().evictedPods == ["q"])
    }

    @Test func `members that are each a workload keep their majority under a loose PDB`() {
        let members = ["m1", "m2", "m3"].map { WorkloadID.shop("StatefulSet", $0) }
        let pods = zip(members, ["a", "a", "b"]).map { Pod.named($0.name, on: $1, of: $0) }
        var machine = StateMachineHarness(pods: pods)
        machine.workloads = members.map { Workload(id: $0, replicas: 1) }
        machine.budgets = [budget("all", of: ["app": "web"], keeping: 1)]
        machine.observe()
        machine.record(.waveAdmitted(wave: 1, healthy: members.map { WorkloadHealth(workload: $0, healthy: 1) }))
        #expect(machine.record(.cordoned(node: "a")).evictedPods == ["m1"])
    }

    @Test(arguments: [([], []), ([Waiver.agreed(.emptyDirectory, "shop/web")], ["p"])])
    func `a pod with data that the validation has not seen stays, unless a waiver gives it up`(
        waivers: [Waiver],
        evicted: [String]
    ) {
        var machine = StateMachineHarness(pods: .web(on: "a", "b")) { $0.waivers = waivers }.begun()
        machine.pods[0].emptyDirFolder = EmptyDirFolder(path: "/var/lib/mysql", content: .data)
        machine.observe()
        #expect(machine.record(.cordoned(node: "a")).evictedPods == evicted)
    }

    // MARK: Operators

    /// The node has a primary whose PDB allows no eviction, and a pod without a PDB.
    private func guarded(waivers: [Waiver] = []) -> StateMachineHarness {
        let primary = Pod.named("db-0", on: "a", of: .shop("StatefulSet", "db")) { $0.labels = ["role": "primary"] }
        return StateMachineHarness(pods: [primary] + .web(on: "a", "b")) {
            ($0.waivers, $0.defaultBudget) = (waivers, nil)
        }
        .begun { $0.budgets = [budget("db", of: ["role": "primary"], keeping: 1)] }
    }

    @Test func `a primary is evicted after the other pods, and a refused eviction is retried`() {
        var machine = guarded()
        #expect(machine.record(.cordoned(node: "a")) == [.eviction(of: "p")])
        machine.record(.evicted("p"))
        machine.pods[1] = .named("r", on: "b")
        machine.observe()
        #expect(machine.record(.gone("p")) == [.eviction(of: "db-0")])
        #expect(machine.record(.refused("db-0", until: machine.now + .seconds(5))).isEmpty)
        #expect(machine.observe(after: .seconds(4)).isEmpty)
        #expect(machine.observe(after: .seconds(1)) == [.eviction(of: "db-0")])
    }

    @Test func `a drain that times out names the operator that has not released the primary`() {
        var machine = guarded()
        machine.pods.remove(at: 1)
        machine.pods[0].isPrimary = true
        machine.budgets[0].managingOperator = .init(name: "CloudNativePG", actionText: "switches over")
        machine.observe()
        machine.record(.cordoned(node: "a"), .refused("db-0", until: machine.now + .seconds(3600)))
        let reason =
            "the drain timed out after 30 min; shop/db-0 is still on the node, because CloudNativePG has not yet relaxed PDB shop/db. "
            + "Promote another replica to primary, or set `switchOver` in the config file to do so automatically"
        #expect(machine.observe(after: .seconds(1801)) == [.record(.failed(.draining, reason))])
    }

    @Test func `a waived pod is first evicted, and deleted after its operator has had a minute`() {
        var machine = guarded(waivers: [.agreed(.impossibleBudget, "shop/db")])
        machine.pods.remove(at: 1)
        machine.observe()
        #expect(machine.record(.cordoned(node: "a")) == [.eviction(of: "db-0")])
        #expect(machine.record(.refused("db-0", until: machine.now + .seconds(5))).isEmpty)
        #expect(machine.observe(after: .seconds(59)) == [.eviction(of: "db-0")])
        #expect(machine.record(.refused("db-0", until: machine.now + .seconds(1))).isEmpty)
        let why = "impossible-budget is waived for shop/db: agreed"
        #expect(
            machine.observe(after: .seconds(1)) == [
                .delete(node: "a", pod: .shop("db-0"), uid: "db-0", waiver: "\(why)")
            ]
        )
    }

    // MARK: The policy's limits

    @Test func `no more pods are evicted at once than the policy allows`() {
        let pods: [Pod] = ["p", "q", "r", "s"].map { .named($0, on: "a") }
        var machine = StateMachineHarness(pods: pods) { ($0.defaultBudget, $0.maxConcurrentEvictions) = (nil, 2) }
            .begun()
        #expect(machine.record(.cordoned(node: "a")) == [.eviction(of: "p"), .eviction(of: "q")])
        #expect(machine.record(.evicted("p")).isEmpty)
        machine.stateMachine.receive(.dropped(.eviction(of: "p")), at: machine.now)
        machine.pods.removeFirst()
        #expect(machine.observe() == [.record(.gone("p"))])
        #expect(machine.record(.gone("p")) == [.eviction(of: "r")])
    }

    @Test func `the default budget lets one pod of a workload go at a time`() {
        var machine = StateMachineHarness(pods: .web(on: "a", "a")).begun()
        #expect(machine.record(.cordoned(node: "a")).count == 1)
    }

    @Test(arguments: [[], [Waiver.agreed(.exhaustedBudget, "shop/web")]])
    func `with an unready pod, each eviction waits until as many pods are healthy as before`(waivers: [Waiver]) {
        let pods: [Pod] = .web(on: "a", "a") + [.named("broken", on: "b", ready: false)]
        var machine = StateMachineHarness(pods: pods) { $0.waivers = waivers }.begun { $0.workloads[0].replicas = 3 }
        #expect(machine.record(.cordoned(node: "a")) == [.eviction(of: "p")])
        #expect(machine.record(.evicted("p")).isEmpty)
        machine.pods[0] = .named("next", on: "c", ready: false)
        machine.observe()
        #expect(machine.record(.gone("p")).isEmpty)
        machine.pods[0].ready = true
        #expect(machine.observe() == [.eviction(of: "q")])
    }

    /// The pods of a StatefulSet may need a quorum. The last healthy pod of a Deployment is the only one that serves.
    @Test(arguments: [("StatefulSet", 2), ("Deployment", 1)])
    func `with an unready pod, a StatefulSet pod or the last healthy pod is not evicted`(kind: String, healthy: Int) {
        let id = WorkloadID.shop(kind, "db")
        var machine = StateMachineHarness(
            pods: (1...3).map { .named("db-\($0)", on: $0 == 1 ? "a" : "b", ready: $0 <= healthy) }
        )
        for index in 0..<3 { machine.pods[index].workload = id }
        machine.workloads = [Workload(id: id, replicas: 3)]
        machine.observe()
        #expect(machine.record(.admitted(healthy, of: id), .cordoned(node: "a")).isEmpty)
    }

    @Test(arguments: [("rook-ceph-exporter", true), ("rook-ceph-osd", false)])
    func `an operator's per-node helper pod is evicted regardless of the default budget`(app: String, isHelper: Bool) {
        var pod = Pod.named("p", on: "a")
        (pod.labels, pod.nodeSelector) = (["app": app], ["kubernetes.io/hostname": "a"])
        var machine = StateMachineHarness(pods: [pod]) { $0.defaultBudget = .count(0) }.begun()
        #expect(machine.record(.cordoned(node: "a")) == (isHelper ? [.eviction(of: "p")] : []))
    }

    // MARK: Two workloads of one pod each behind one Service

    private let serviceGroup: [WorkloadID] = [.shop("StatefulSet", "x"), .shop("StatefulSet", "y")]

    /// - Parameter homes: The node of each pod. Nil if the pod is unschedulable.
    @discardableResult private func observe(at homes: [String?], _ machine: inout StateMachineHarness) -> [RunEffect] {
        machine.pods = zip(serviceGroup, homes).map { .named("\($0.name)-0", on: $1, of: $0) }
        machine.workloads = serviceGroup.map { Workload(id: $0, replicas: 1) }
        for workload in serviceGroup { machine.serviceGroups[workload] = serviceGroup }
        return machine.observe()
    }

    /// - Parameter waiting: The number of pods of `x` that wait for their own node.
    private func admission(waiting: Int? = nil) -> RunEvent {
        let healthy = zip(serviceGroup, [waiting, nil]).map { WorkloadHealth(workload: $0, healthy: 1, waiting: $1) }
        return .waveAdmitted(wave: 1, healthy: healthy)
    }

    @Test func `the second member of a service group is evicted once the first is back`() {
        var machine = StateMachineHarness([["a", "b"]])
        let next = RunEffect.eviction(of: "y-0", from: "b")
        observe(at: ["a", "b"], &machine)
        #expect(machine.record(admission(), .cordoned(node: "a"), .cordoned(node: "b")) == [.eviction(of: "x-0")])
        machine.record(.evicted("x-0"))
        let early = observe(at: [nil, "b"], &machine) + machine.record(.gone("x-0"))
        let late = observe(at: ["c", "b"], &machine)
        #expect(!early.contains(next) && late.contains(next))
    }

    @Test(arguments: [1, nil]) func `a group member that waits for its node does not block another member on that node`(
        waiting: Int?
    ) {
        var machine = StateMachineHarness()
        observe(at: ["a", "a"], &machine)
        #expect(machine.record(admission(waiting: waiting), .cordoned(node: "a")) == [.eviction(of: "x-0")])
        machine.record(.evicted("x-0"))
        observe(at: [nil, "a"], &machine)
        #expect(machine.record(.gone("x-0")) == (waiting == nil ? [] : [.eviction(of: "y-0")]))
    }

    @Test func `a node gets no early start while another member of its service group awaits eviction`() {
        var machine = StateMachineHarness([["a"], ["b"], ["c"]]) { $0.pace = .eager }
        observe(at: ["a", "b"], &machine)
        #expect(machine.record(admission()).earlyStartCandidates == [["c"]])
    }
}
