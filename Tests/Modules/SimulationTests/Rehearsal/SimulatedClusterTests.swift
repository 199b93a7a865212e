import BackendAPI
import ClusterModel
import Testing

@testable import Simulation

/// Tests how a simulated cluster reacts to events outside of the run, and what its API returns then.
struct SimulatedClusterTests {
    private static func simulatedCluster(_ cluster: Cluster = ShopCluster.cluster()) -> SimulatedCluster {
        let input = SimulationInput(cluster)
        return SimulatedCluster(
            input,
            SimulatedRunRandomValues(input, SimulationParameters(rates: .none), ReproducibleRandomNumbers(seed: 1))
        )
    }

    @Test(arguments: [(200, true), (400, false)])
    func `a machine that comes back soon still has its pods`(seconds: Int, isSoon: Bool) throws {
        var simulated = Self.simulatedCluster()
        let node = try #require(simulated.input.node("node-1"))
        let pods = simulated.podsOnNode[node]
        simulated.takeMachineDown(node)
        let lost = simulated.snapshot
        #expect(lost.node("node-1")?.ready == false)
        #expect(lost.pods.count { !$0.isHealthy } == pods.count && !pods.isEmpty)
        _ = simulated.advance(to: SimulatedCluster.start + .seconds(seconds))
        simulated.bringMachineUp(node)
        #expect((simulated.podsOnNode[node] == pods) == isSoon)
        _ = simulated.advance(to: SimulatedCluster.start + .seconds(3600))
        let found = simulated.snapshot
        #expect(found.node("node-1")?.ready == true)
        #expect(found.pods.count == 7 && found.pods.allSatisfy(\.isHealthy))
    }

    @Test func `a tightened PDB blocks evictions until it is relaxed`() throws {
        var simulated = Self.simulatedCluster()
        let pod = try #require(simulated.pod("web-0"))
        let workload = simulated.input.workload[pod]
        simulated.changeBudgetRule(workload, to: .maxUnavailable(.count(0)))
        #expect(simulated.evict(uid: "web-0") == .blockedByBudget(message: "the disruption budget is exhausted"))
        let budget = simulated.snapshot.budgets.first { $0.id.name == "web" }
        #expect(budget?.rule == .maxUnavailable(.count(0)) && budget?.status?.disruptionsAllowed == 0)
        simulated.changeBudgetRule(workload, to: .maxUnavailable(.count(1)))
        #expect(simulated.evict(uid: "web-0") == .admitted)
    }

    @Test func `a PDB over two workloads allows one eviction at a time across both`() {
        var simulated = Self.simulatedCluster(
            ShopCluster.cluster(under: .minAvailable(.count(5)), apps: ["web", "db"])
        )
        let answers = [simulated.evict(uid: "web-0"), simulated.evict(uid: "db-0")]
        #expect(answers == [.admitted, .blockedByBudget(message: "the disruption budget is exhausted")])
        _ = simulated.advance(to: SimulatedCluster.start + .seconds(3600))
        #expect(simulated.evict(uid: "db-0") == .admitted)
    }

    @Test func `a PDB whose operator counts nodes allows the evictions of one node at a time`() {
        let managingOperator = DisruptionBudget.ManagingOperator(
            name: "Rook",
            actionText: "sees to it",
            releasesWholeNodes: true
        )
        let rule = DisruptionBudget.Rule.maxUnavailable(.count(1))
        var simulated = Self.simulatedCluster(
            ShopCluster.cluster(under: rule, keptBy: managingOperator, apps: ["web", "tool"])
        )
        // `web-1` and `tool-0` are on node-3, and `web-0` is on node-1.
        let answers = [simulated.evict(uid: "web-1"), simulated.evict(uid: "tool-0")]
        let other = simulated.evict(uid: "web-0")
        #expect(
            answers == [.admitted, .admitted]
                && other == .blockedByBudget(message: "the disruption budget is exhausted")
        )
        _ = simulated.advance(to: SimulatedCluster.start + .seconds(3600))
        #expect(simulated.evict(uid: "web-0") == .admitted)
    }

    @Test func `deleting a pod bypasses its PDB`() {
        var simulated = Self.simulatedCluster(ShopCluster.cluster(under: .maxUnavailable(.count(0)), apps: ["db"]))
        let answers = [simulated.evict(uid: "db-0"), simulated.delete(uid: "db-0"), simulated.delete(uid: "nobody")]
        #expect(answers == [.blockedByBudget(message: "the disruption budget is exhausted"), .admitted, .gone])
    }

    @Test func `a pod whose volume is in one zone starts nowhere else`() {
        var cluster = ShopCluster.cluster().changing("tool-0") { $0.claims = ["data"] }
        for var node in cluster.nodes {
            node.labels["zone"] = node.name == "node-3" ? "a" : "b"
            cluster.apply(.node(node))
        }
        let volume = Volume(
            claim: ClaimID(namespace: "shop", name: "data"),
            binding: .bound(volume: "disk"),
            nodeAffinity: [NodeSelectorTerm(matchExpressions: [.init(key: "zone", operator: .in, values: ["a"])])]
        )
        cluster.apply(.volume(volume))
        var simulated = Self.simulatedCluster(cluster)
        _ = simulated.cordon(node: "node-3", owner: "run-1")
        #expect(simulated.evict(uid: "tool-0") == .admitted)
        _ = simulated.advance(to: SimulatedCluster.start + .seconds(3600))
        let waiting = simulated.snapshot.pods.first { $0.workload?.name == "tool" }
        #expect(waiting?.phase == .pending && waiting?.node == nil)
        _ = simulated.uncordon(node: "node-3", owner: "run-1")
        #expect(simulated.snapshot.pods.first { $0.workload?.name == "tool" }?.node == "node-3")
    }

    private static let web = PodAffinityTerm(
        selector: LabelSelector(matchLabels: ["app": "web"]),
        namespaces: ["shop"],
        topologyKey: "rack"
    )

    /// `web` runs on the nodes 1, 3 and 5. `tool` runs on node 3, which is drained. Only node 6 is in another rack.
    @Test(arguments: [
        ("apart", ["node-6"]), ("beside", ["node-1", "node-2", "node-4", "node-5"]), ("port", ["node-2"]),
    ])
    func `a pod is scheduled only where its affinity, anti-affinity and host ports allow`(
        rule: String,
        expectedNodes: [String]
    ) {
        var cluster = ShopCluster.cluster()
        for var node in cluster.nodes {
            node.labels["rack"] = node.name == "node-6" ? "b" : "a"
            cluster.apply(.node(node))
        }
        for var pod in cluster.pods {
            if rule == "port", pod.node != "node-2" { pod.hostPorts = [HostPort(port: 80)] }
            if pod.uid == "tool-0", rule == "apart" { pod.podAntiAffinity = [Self.web] }
            if pod.uid == "tool-0", rule == "beside" { pod.podAffinity = [Self.web] }
            cluster.apply(.pod(pod))
        }
        let open = cluster.nodes.map(\.name).filter { target in
            var simulated = Self.simulatedCluster(cluster)
            for node in cluster.nodes where node.name != target || target == "node-3" {
                _ = simulated.cordon(node: node.name, owner: "run-1")
            }
            _ = simulated.evict(uid: "tool-0")
            _ = simulated.advance(to: SimulatedCluster.start + .seconds(3600))
            return simulated.snapshot.pods.first { $0.workload?.name == "tool" }?.node == target
        }
        #expect(open == expectedNodes)
    }

    @Test func `a run does not remove an external cordon`() throws {
        var simulated = Self.simulatedCluster()
        let node = try #require(simulated.input.node("node-1"))
        simulated.cordon(node, owner: nil)
        let cordon = simulated.cordon(node: "node-1", owner: "run-1")
        let uncordon = simulated.uncordon(node: "node-1", owner: "run-1")
        #expect(cordon == .cordonedByOther(owner: nil) && uncordon == .cordonedByOther(owner: nil))
        #expect(simulated.snapshot.node("node-1")?.unschedulable == true)
        let own = [simulated.cordon(node: "node-2", owner: "run-1"), simulated.cordon(node: "node-2", owner: "run-1")]
        #expect(own == [.cordoned, .alreadyOurs])
    }
}
