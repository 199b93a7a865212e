import ClusterModel
import Testing

@testable import PlanModel
@testable import Verifier

@Suite struct PlannerLimitTests {
    private func plan(
        _ cluster: Cluster,
        _ policy: MaintenancePolicy,
        purpose: PlanRequest.PlanKind = .maintenance
    ) -> Plan {
        hop(cluster, policy, PlanRequest(purpose: purpose))
    }

    @Test(arguments: [
        (CountOrPercent.count(1), 3), (.count(2), 2), (.percent(100), 1), (.percent(1), 3), (.count(.max), 1),
    ])
    func `a wave respects the per-zone limit`(perZone: CountOrPercent, waves: Int) {
        let cluster = Cluster.with(nodes: 4) { builder in
            for number in 1...4 { builder[node: "w-\(number)"].labels[zoneKey] = number < 4 ? "a" : "b" }
        }
        let plan = plan(cluster, MaintenancePolicy(maxOut: .count(4), perZone: perZone))
        #expect(plan.waves.count == waves)
        #expect(plan.bounds.waves == waves)
        #expect(plan.nodes.count == 4)
    }

    @Test func `a wave respects the limit of a pool`() {
        let gpu: Set = ["w-1", "w-2", "w-3", "w-4"]
        let cluster = Cluster.with(nodes: 6) { builder in
            for node in gpu { builder[node: node].labels["pool"] = "gpu" }
        }
        let pool = NodePoolMaxUnavailable(selector: LabelSelector(matchLabels: ["pool": "gpu"]), maxOut: .percent(50))
        let plan = plan(cluster, MaintenancePolicy(maxOut: .count(6), pools: [pool]))
        #expect(plan.waves.map { gpu.intersection($0.nodes).count } == [2, 2])
    }

    @Test func `the first wave of workers is the canary`() {
        let cluster = Cluster.with(nodes: 5) { $0.addNode("cp-1", isControlPlane: true) }
        let policy = MaintenancePolicy(maxOut: .count(4), canary: CanaryPolicy(nodes: 1, soak: .seconds(300)))
        let plan = plan(cluster, policy)
        #expect(plan.waves.map(\.isCanary) == [false, true, false])
        #expect(plan.waves.map(\.nodes.count) == [1, 1, 4])
        #expect(plan.waves[1].reason.hasPrefix("canary; "))
        #expect(plan.bounds.waves == 3)
    }

    @Test func `the leader is the last control-plane node to be upgraded`() {
        var cluster = Cluster.with(nodes: 0) { $0.addControlPlane(version: Version("1.35")) }
        cluster.leaders = ["cp-1"]
        let plan = plan(cluster, MaintenancePolicy(), purpose: .upgrade(to: v(36)))
        #expect(plan.waves.map(\.nodes) == [["cp-2"], ["cp-3"], ["cp-1"]])
        #expect(plan.waves.map(\.version) == Array(repeating: v(36), count: 3))
    }

    @Test func `a node that is not Ready can be replaced`() {
        let cluster = Cluster.with(nodes: 3) {
            $0.addWorkload("web", on: ["w-1", "w-2"])
            $0[node: "w-1"].ready = false
        }
        let plan = plan(cluster, MaintenancePolicy(), purpose: .replace(node: "w-1", with: "w-3"))
        #expect(plan.waves.map(\.nodes) == [["w-1"]])
        #expect(plan.obstacles.isEmpty)
        #expect(plan.waves.first?.version == nil)
        #expect(plan.violations(on: cluster).filter { $0.description.contains("not Ready") == false }.isEmpty)
    }

    @Test func `replacing a control-plane node gives a finding about its etcd member`() {
        let cluster = Cluster.with(nodes: 2) { builder in
            for name in ["cp-1", "cp-2", "cp-3", "cp-4"] { builder.addNode(name, isControlPlane: true) }
        }
        for replacementNode in ["cp-4", nil] {
            let replaced = plan(cluster, MaintenancePolicy(), purpose: .replace(node: "cp-1", with: replacementNode))
            #expect(
                replaced.finding(.controlPlaneQuorum)?.message.contains(
                    "does not remove control-plane node cp-1 from etcd"
                ) == true
            )
        }
        let drain = PlanRequest(purpose: .replace(node: "cp-1", with: nil), awaitsUncordon: true)
        let drained = hop(cluster, MaintenancePolicy(), drain)
        #expect(drained.finding(.controlPlaneQuorum) == nil, "it comes back after a drain by hand")
    }

    @Test(arguments: [
        ("w-9", nil, Finding.Rule.missingNode), ("w-1", "w-9", .missingNode), ("w-1", "w-2", .nodeNotReady),
    ])
    func `a replacement needs both nodes`(node: String, replacementNode: String?, rule: Finding.Rule) {
        let cluster = Cluster.with(nodes: 3) { $0[node: "w-2"].ready = false }
        let plan = plan(cluster, MaintenancePolicy(), purpose: .replace(node: node, with: replacementNode))
        #expect(plan.obstacles.map(\.rule) == [rule])
        #expect(plan.waves.isEmpty)
    }

    @Test func `the nodes of a node-bound service are not all in one wave`() {
        func cluster(minAvailable: Int?, port: Int = 443) -> Cluster {
            .with(nodes: 8) {
                $0.addWorkload("ingress", kind: "DaemonSet", on: ["w-1", "w-2", "w-3"])
                for pod in $0.pods.indices where port > 0 { $0.pods[pod].hostPorts = [HostPort(port: port)] }
                if let minAvailable { $0.addBudget("ingress", app: "ingress", .minAvailable(.count(minAvailable))) }
            }
        }
        let helpers = plan(cluster(minAvailable: nil, port: 0), MaintenancePolicy(maxOut: .count(8)))
        #expect(helpers.waves.count == 1, "a helper of its nodes")
        for (minAvailable, most) in [(nil, 1), (1, 2), (2, 1), (3, 1)] as [(Int?, Int)] {
            let cluster = cluster(minAvailable: minAvailable)
            var plan = plan(cluster, MaintenancePolicy(maxOut: .count(8)))
            let ingress: Set = ["w-1", "w-2", "w-3"]
            #expect(plan.waves.map { ingress.intersection($0.nodes).count }.max() == most)
            #expect(plan.nodes.count == 8 && plan.violations(on: cluster).isEmpty)
            plan.waves = [Wave(number: 1, rounds: 1, nodes: ingress.sorted(), moves: [])]
            let violation = PlanViolation.WaveViolation.tooManyOfService("DaemonSet shop/ingress", 3, limit: most)
            #expect(plan.violations(on: cluster).contains(.wave(violation, wave: 1)))
            let near = cluster.relevantPart(forDraining: ingress)
            #expect(plan.violations(on: near).contains(.wave(violation, wave: 1)), "also where other pods are left out")
        }
    }
}
