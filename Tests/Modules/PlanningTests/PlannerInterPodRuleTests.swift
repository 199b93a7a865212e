import ClusterModel
import Testing

@testable import PlanModel

/// Tests the findings about inter-pod rules, volumes and host ports, and about workloads that are down during a drain.
@Suite struct PlannerInterPodRuleTests {
    @Test func `no node can be replaced if each node has one replica with anti-affinity`() {
        let finding =
            "pod-anti-affinity w-1: shop/web-1 on w-1 cannot run alongside certain pods, and these occupy 2 of the 2 other nodes it "
            + "could otherwise use (for example, shop/web-2 on w-2)"
        plan(of: 3, replacing: "w-1") {
            $0.addWorkload("web", on: ["w-1", "w-2", "w-3"]) { $0.podAntiAffinity = [term("web", hostKey)] }
        }.check([], [finding])
    }

    @Test func `the anti-affinity of another pod is reported for the pod that it excludes`() {
        let plan = plan(of: 2, nodes: ["w-1"]) {
            $0.addWorkload("loud", on: ["w-2"]) { $0.podAntiAffinity = [term("quiet", hostKey)] }
            $0.addWorkload("quiet", on: ["w-1"])
        }
        #expect(plan.nodes(.podAntiAffinity) == ["w-1"])
    }

    @Test func `a pod and its affinity target move to the same node in one wave`() {
        let plan = plan(of: 3, nodes: ["w-1"]) {
            $0.addWorkload("cache", on: ["w-1"])
            $0.addWorkload("app", on: ["w-1"]) { $0.podAffinity = [term("cache", hostKey)] }
        }
        let moves = plan.waves.flatMap(\.moves)
        #expect(moves.count == 2 && Set(moves.map(\.to)).count == 1)
    }

    @Test func `the affinity is reported if all replicas need each other, because no PDB would let them move`() {
        plan(of: 2, nodes: ["w-1"]) {
            $0.addWorkload("pair", on: ["w-1", "w-1"]) { $0.podAffinity = [term("pair", hostKey)] }
            $0.addBudget("pair", app: "pair", .maxUnavailable(.count(1)))
        }.check([], ["pod-affinity w-1", "pod-affinity w-1"])
    }

    @Test func `the PDB is reported if it alone keeps pods that need each other from moving together`() {
        plan(of: 2, nodes: ["w-1"]) {
            $0.addWorkload("front", on: ["w-1"]) { $0.podAffinity = [term("pair", hostKey)] }
            $0.addWorkload("back", on: ["w-1"]) { $0.podAffinity = [term("pair", hostKey)] }
            for index in $0.pods.indices { $0.pods[index].labels["app"] = "pair" }
            $0.addBudget("pair", app: "pair", .maxUnavailable(.count(1)))
        }.check([], ["budget-deadlock w-1", "budget-deadlock w-1"])
    }

    @Test func `a topology spread that excludes all other nodes is reported with its skew`() {
        plan(of: 2) {
            $0.addWorkload("web", on: ["w-1", "w-2"]) { $0.topologySpread = [evenly("web", over: hostKey)] }
        }.check(["w-1", "w-2"], ["topology-spread w-1: maxSkew 1 on \(hostKey)", "topology-spread w-2"])
    }

    @Test func `a host port that is in use on all other nodes is reported`() {
        plan(of: 2, replacing: "w-1") {
            $0.addWorkload("edge", on: ["w-1"]) { $0.hostPorts = [HostPort(port: 443)] }
            let taken = HostPort(port: 443, address: "10.0.0.2")
            $0.addWorkload("proxy", kind: "DaemonSet", on: ["w-2"]) { $0.hostPorts = [taken] }
        }.check([], ["host-port w-1: binds host port TCP 443"])
    }

    @Test func `Pending pods and Job pods each get one summary finding`() {
        plan(of: 2, nodes: ["w-1", "w-7"]) {
            $0.addWorkload("batch", kind: "Job", on: ["w-1", "w-1"])
            $0.addWorkload("web", on: ["w-1", "w-1"])
            ($0["web-2"].node, $0["web-2"].phase) = (nil, .pending)
        }.check(
            ["w-1"],
            [
                "missing-node w-7", "job-running -: 2 pods, such as shop/batch-1, belong to Jobs",
                "pending-pods -: 1 pod, shop/web-2, waits to be scheduled",
            ]
        )
    }

    @Test(arguments: [.maxUnavailable(.percent(100)), .minAvailable(.count(0))] as [DisruptionBudget.Rule])
    func `two replicas leave their node one after the other, however loose their PDB`(rule: DisruptionBudget.Rule) {
        let plan = plan(of: 3, nodes: ["w-1"]) {
            $0.addWorkload("web", on: ["w-1", "w-1"])
            $0.addBudget("web", app: "web", rule)
        }
        #expect(plan.waves.map(\.rounds) == [2] && plan.findings.isEmpty)
    }

    /// The cache pod on w-2 is terminating, as after a scale-down, and w-3 has too little free capacity.
    @Test func `a terminating pod does not satisfy pod affinity`() {
        let plan = plan(of: 4, nodes: ["w-1"]) {
            $0.addWorkload("cache", on: ["w-2", "w-3"], replicas: 1)
            $0["cache-1"].terminating = true
            $0.addWorkload("big", on: ["w-3"], cpu: 3000)
            $0.addWorkload("app", on: ["w-1"]) { $0.podAffinity = [term("cache", hostKey)] }
        }
        #expect(plan.waves.flatMap(\.moves).allSatisfy { $0.to != "w-2" })
    }

    @Test func `snapshot warnings are reported once per kind`() {
        let lost = (1...3).map { SnapshotWarning.unknownNode(pod: shop("p-\($0)"), node: "w-9") }
        let nodes = Cluster.with(nodes: 2).nodes
        let cluster = Cluster(nodes: nodes, pods: [], notes: lost + [.duplicate(object: "Node w-1")])
        let odd = plan(cluster, nodes: ["w-1"]).findings.filter { $0.rule == .inconsistentObject }
        #expect(odd.map(\.severity) == [.warning, .warning])
        #expect(odd.first?.message == "Node w-1 is defined twice with different content; using the last definition")
        #expect(odd.last?.message.hasPrefix("pod shop/p-1 is on node w-9") == true)
        #expect(odd.last?.message.hasSuffix("(and 2 more like this)") == true)
    }

    /// Plans a drain of w-1, where two pods use the claim `data`. The node w-2 cannot fit both.
    private func database(_ volumes: [Volume], missing: Set<Cluster.ObjectKind> = []) -> Plan {
        var scenario = PlacementScenario()
        (scenario.volumes, scenario.missingKinds) = (volumes, missing)
        scenario.builder.addWorkload("db", on: ["w-1", "w-1"]) { $0.claims = ["data"] }
        scenario.builder.addWorkload("full", kind: "DaemonSet", on: ["w-2"], cpu: 3000)
        return plan(scenario.cluster, defaultBudget: nil, nodes: ["w-1"])
    }

    @Test func `a missing claim is an obstacle only if the snapshot includes volumes`() {
        let shown = database([])
        #expect(shown.obstacles.map(\.rule) == [.volume, .volume] && shown.finding(.missingKind) == nil)
        #expect(shown.obstacles.first?.message.contains("PVC shop/data does not exist") == true)
        let hidden = database([], missing: [.volumes])
        #expect(hidden.obstacles.isEmpty && hidden.findings.count { $0.rule == .missingKind } == 1)
    }

    @Test func `pods on one volume stay together, and a local one pins them`() {
        let data = shop("data")
        let moves = database([Volume(claim: data, binding: .bound(volume: "pv"), attachesToOneNode: true)])
            .waves.flatMap(\.moves)
        #expect(moves.count == 2)
        #expect(Set(moves.map(\.to)).count == 1)
        let local = Volume(claim: data, binding: .bound(volume: "pv"), nodeAffinity: [onHosts("w-1")], isLocal: true)
        let finding = database([local]).finding(.volume)
        #expect(finding?.message.contains("is local to w-1, and the 4 other eligible nodes cannot reach it") == true)
    }
}
