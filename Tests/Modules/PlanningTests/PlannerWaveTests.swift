import ClusterModel
import Testing
import Verifier

@testable import PlanModel
@testable import Planning

@Suite struct PlannerWaveTests {
    /// Four workers, of which the first three each run one pod of `web`.
    private func web(maxUnavailable: Int) -> Cluster {
        .with(nodes: 4) {
            $0.addWorkload("web", on: ["w-1", "w-2", "w-3"])
            $0.addBudget("web", app: "web", .maxUnavailable(.count(maxUnavailable)))
        }
    }

    @Test(arguments: [(1, 3), (2, 2), (3, 2)])
    func `the PDB and the last healthy pod decide how many eviction rounds a wave needs`(
        maxUnavailable: Int,
        rounds: Int
    ) {
        let plan = plan(web(maxUnavailable: maxUnavailable), maxOut: 3, nodes: ["w-1", "w-2", "w-3"])
        #expect(plan.waves.map(\.rounds) == [rounds])
        #expect(plan.totals.evictions == 3)
        let reason = "3 out of service (node limit 3); 2 rounds; shop/web: 3 of 4 allowed evictions used"
        #expect(maxUnavailable < 3 || plan.waves.map(\.reason) == [reason], "it names the tightest budget")
        #expect(plan.violations(on: web(maxUnavailable: maxUnavailable)).isEmpty)
    }

    @Test func `the empty node is drained first, so that each pod moves once`() {
        let plan = plan(web(maxUnavailable: 3))
        #expect(plan.totals == PlanTotals(waves: 4, rounds: 4, evictions: 3, nodes: 4))
        #expect(plan.waves.map(\.number) == [1, 2, 3, 4])
        #expect(plan.waves.first?.nodes == ["w-4"])
        #expect(Set(plan.waves.flatMap(\.moves).map(\.pod)).count == 3)
    }

    @Test func `a node with two pods of a workload that allows one needs two rounds`() {
        let plan = plan(of: 2, nodes: ["w-1"]) {
            $0.addWorkload("web", on: ["w-1", "w-1"])
            $0.addBudget("web", app: "web", .minAvailable(.count(1)))
        }
        #expect(plan.waves.map(\.rounds) == [2])
        #expect(plan.waves.first?.budgets == [DisruptionBudgetUsage(budget: "shop/web", evictions: 2, allowed: 1)])
        #expect(plan.bounds == WaveAndEvictionLowerBounds(waves: 1, rounds: 2, evictions: 2))
    }

    @Test func `a workload without a PDB is limited only by the default budget, if there is one`() {
        let cluster = Cluster.with(nodes: 4) { $0.addWorkload("web", on: ["w-1", "w-2"]) }
        let held = plan(cluster, maxOut: 2, nodes: ["w-1", "w-2"])
        #expect(held.waves.map(\.rounds) == [2])
        let use = DisruptionBudgetUsage(budget: "Deployment shop/web", evictions: 2, allowed: 1, isDefault: true)
        #expect(held.waves.map(\.budgets) == [[use]])
        #expect(plan(cluster, maxOut: 2, defaultBudget: nil, nodes: ["w-1", "w-2"]).waves.map(\.rounds) == [1])
    }

    /// There are two pools of three nodes. In pool a, any first move puts two pods of the same workload on one node.
    @Test(arguments: [(1, 6), (2, 3), (3, 2), (4, 2)])
    func `an unavoidable extra round does not add a wave`(maxOut: Int, waves: Int) {
        let plan = plan(of: 6, maxOut: maxOut) { builder in
            for (pool, places) in [("a", ["w-1", "w-2", "w-3"]), ("b", ["w-4", "w-5"])] {
                builder.addWorkload(pool, on: places) { $0.nodeSelector = ["pool": pool] }
            }
            for number in 1...6 { builder[node: "w-\(number)"].labels["pool"] = number > 3 ? "b" : "a" }
        }
        #expect(plan.totals.waves == waves)
    }

    @Test func `only pods that a drain evicts are moved`() {
        let plan = plan(of: 2, nodes: ["w-1"]) {
            $0.addWorkload("agent", kind: "DaemonSet", on: ["w-1", "w-2"])
            $0.addWorkload("job", kind: "Job", on: ["w-1"]) { $0.phase = .succeeded }
            $0.addPod("kube-proxy", on: "w-1")
            $0["kube-proxy"].isMirror = true
            $0.addWorkload("old", on: ["w-1"]) { $0.terminating = true }
            $0.addWorkload("web", kind: "Job", on: ["w-1"])
        }
        #expect(plan.waves.flatMap(\.moves) == [PlannedPodMove(pod: shop("web-1"), from: "w-1", to: "w-2")])
    }

    @Test func `with oneZoneAtATime, all nodes of a wave are in one zone`() {
        var builder = ClusterBuilder()
        for (number, zone) in zip(1..., ["a", "b", "a", "b", "a"]) { builder.addNode("w-\(number)", zone: zone) }
        let plan = plan(builder.cluster, maxOut: 3, oneZoneAtATime: true)
        #expect(Set(plan.waves.map(\.nodes)) == [["w-1", "w-3", "w-5"], ["w-2", "w-4"]])
        #expect(plan.bounds.waves == 2)
        #expect(plan.waves.contains { $0.reason == "zone b; 2 out of service (node limit 3)" })
    }

    @Test(arguments: [nil, 1, 2] as [Int?])
    func `a patch reaches one worker before the control plane`(canary: Int?) {
        let cluster = Cluster.with(nodes: 4) { $0.addControlPlane() }
        var policy = MaintenancePolicy(maxOut: .count(3))
        policy.canary = canary.map { CanaryPolicy(nodes: $0, soak: .seconds(60)) }
        let request = PlanRequest(purpose: .maintenance)
        var planner = Planner(cluster: cluster, policy: policy, request: request, createdAt: Instant(milliseconds: 0))
        planner.startsWithWorker = true
        let plan = planner.plan()
        #expect(plan.waves.prefix(4).map(\.nodes) == [["w-1"], ["cp-1"], ["cp-2"], ["cp-3"]])
        #expect(plan.nodes.count == 7 && plan.bounds.waves <= plan.waves.count)
        #expect(PlanVerifier(cluster: cluster, policy: policy, request: request).violations(of: plan).isEmpty)
    }

    @Test func `control-plane nodes are drained one at a time, before the workers`() {
        let plan = plan(of: 3, maxOut: 3) { builder in builder.addControlPlane() }
        #expect(plan.waves.map(\.nodes) == [["cp-1"], ["cp-2"], ["cp-3"], ["w-1", "w-2", "w-3"]])
        #expect(plan.waves[0].reason == "control plane first, one at a time")
        #expect(plan.waves[3].reason == "3 out of service (node limit 3)")
        #expect(plan.totals.waves == plan.bounds.waves)
    }

    @Test func `without a spare node, only the first worker's pods move twice, which meets the lower bound`() {
        let plan = plan(of: 8) { builder in
            builder.addControlPlane()
            for number in 1...8 { builder.addWorkload("app-\(number)", on: ["w-\(number)", "w-\(number % 8 + 1)"]) }
        }
        #expect(plan.totals.evictions == 18)
        #expect(plan.bounds.evictions == 18)
    }

    @Test func `a big pod fits after an earlier wave has freed capacity`() {
        let plan = plan(of: 3) {
            $0.addWorkload("big", on: ["w-1"], cpu: 3500)
            $0.addWorkload("small", on: ["w-2", "w-3"])
        }
        #expect(plan.nodes.sorted() == ["w-1", "w-2", "w-3"] && plan.nodes.first != "w-1")
    }

    @Test func `a placed pod gets another target so that a second pod fits`() {
        // The GPU pod fits only on w-3. The big pod is placed first and takes w-3, because that is the tighter fit.
        let plan = plan(of: 2, nodes: ["w-1"]) { builder in
            let small = ResourceAmounts(cpu: 2000, memory: 1 << 33, pods: 10, extended: ["example.com/gpu": 1])
            builder.addNode("w-3", allocatable: small)
            builder[node: "w-2"].allocatable = ResourceAmounts(cpu: 9000, memory: 1 << 33, pods: 10)
            builder.addWorkload("big", on: ["w-1"], cpu: 2000)
            builder.addWorkload("gpu", on: ["w-1"], cpu: 100) { $0.requests.extended = ["example.com/gpu": 1] }
        }
        #expect(plan.waves.first?.moves.map(\.to).sorted() == ["w-2", "w-3"])
        #expect(plan.obstacles.isEmpty)
    }

    @Test func `the plan stores its request, policy, playbook and creation time`() {
        let playbook = PlaybookStoredInPlan(file: "service.yaml", text: "steps: []", inputs: ["kernel": "6.1"])
        let policy = MaintenancePolicy(maxOut: .percent(50), oneZoneAtATime: true, defaultBudget: nil)
        let request = PlanRequest(purpose: .maintenance, nodeNames: ["w-1"])
        let (cluster, now) = (Cluster.with(nodes: 2), Instant(milliseconds: 1_764_000_000_000))
        let planner = SinglePassWavePlanner(
            cluster: cluster,
            policy: policy,
            request: request,
            playbook: playbook,
            createdAt: now
        )
        let plan = planner.plan()
        #expect(plan.playbook == playbook && plan.createdAt == now)
        #expect(plan.policy == policy && plan.request == request)
    }

    @Test func `a node with a big pod is drained early, before free capacity is fragmented`() {
        let plan = plan(of: 5) {
            for node in ["w-1", "w-2", "w-3"] {
                $0.addWorkload("web-\(node)", on: [node, node])
            }
            $0.addWorkload("db", on: ["w-4"], cpu: 3500)
        }
        #expect(plan.waves.prefix(2).map(\.nodes) == [["w-5"], ["w-4"]])
        #expect(plan.totals.evictions == 7)
    }

    @Test func `control-plane nodes that run workloads are drained one at a time`() {
        let plan = plan(of: 0, maxOut: 2) {
            for node in ["cp-1", "cp-2", "cp-3"] {
                $0.addNode(node, isControlPlane: true)
                $0[node: node].taints = []
                $0.addWorkload("app-\(node)", on: [node], cpu: 1500)
            }
        }
        #expect(plan.waves.map(\.nodes.count) == [1, 1, 1])
    }

    @Test func `the largest pod is evicted first, before small pods use the free capacity`() {
        let plan = plan(of: 3, nodes: ["w-1"]) {
            $0.addWorkload("a-small", on: ["w-1"], cpu: 500)
            $0.addWorkload("z-big", on: ["w-1"], cpu: 3000)
        }
        #expect(plan.waves.first?.moves.map(\.pod.name) == ["z-big-1", "a-small-1"])
    }
}
