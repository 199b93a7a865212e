import ClusterModel
import TestSupport
import Testing

@testable import PlanModel

/// Tests databases whose primary switches over to a replica when its node is drained.
struct DatabasePrimaryTests {
    /// Six nodes, of which four run a database. The first pod is the primary.
    private static func cluster(primaryOn node: String) -> Cluster {
        Cluster.with(nodes: 6) { builder in
            let others = ["w-1", "w-2", "w-3", "w-4"].filter { $0 != node }
            builder.addWorkload("pg", kind: "StatefulSet", on: [node] + others)
            builder["pg-1"].isPrimary = true
            builder.addWorkload("web", on: ["w-5", "w-6"])
        }
    }

    @Test(arguments: ["w-1", "w-3"], [1, 2]) func `the primary's node is drained last, without an extra wave`(
        node: String,
        maxOut: Int
    ) throws {
        let cluster = Self.cluster(primaryOn: node)
        let plan = plan(cluster, maxOut: maxOut)
        #expect(plan.violations(on: cluster).isEmpty)
        #expect(plan.waves.last?.nodes.contains(node) == true, "\(plan.waves.map(\.nodes))")
        #expect(plan.waves.last?.reason.contains("the leader pod shop/pg-1 moves in this wave") == true)
        #expect(plan.waves.count == Self.planIgnoringPrimaries(cluster, maxOut).waves.count)
    }

    /// This is like a k3s cluster with three servers. The node with the leading controller manager always comes last.
    @Test(
        arguments: [([], ["cp-2", "cp-3", "cp-1"]), (["cp-2"], ["cp-3", "cp-1", "cp-2"])] as [(Set<String>, [String])]
    )
    func `the primary's node is also drained late among control-plane nodes`(leaders: Set<String>, order: [String]) {
        let names = ["cp-1", "cp-2", "cp-3"]
        var cluster = Cluster.with(nodes: 0) { builder in
            for name in names {
                builder.addNode(name, isControlPlane: true)
                builder[node: name].taints = []
            }
            builder.addWorkload("pg", kind: "StatefulSet", on: names)
            builder["pg-1"].isPrimary = true
        }
        cluster.leaders = leaders
        let plan = plan(cluster)
        #expect(plan.waves.map(\.nodes) == order.map { [$0] })
        #expect(plan.violations(on: cluster).isEmpty)
    }

    @Test func `if all pods are marked as primary, none counts as primary`() {
        let cluster = Cluster.with(nodes: 3) { builder in
            builder.addWorkload("cache", on: ["w-1", "w-2"])
            for pod in ["cache-1", "cache-2"] { builder[pod].isPrimary = true }
        }
        #expect(!plan(cluster).waves.contains { $0.reason.contains("because the leader pod") })
    }

    @Test func `on random clusters, draining primaries last causes fewer switchovers`() {
        var (switches, before) = (0, 0)
        for seed in 1...UInt64(TestThoroughness.cases(8, of: 100)) {
            var random = RandomClusterGenerator(seed: seed)
            var cluster = random.make()
            for workload in cluster.workloads.values where workload.replicas ?? 0 > 1 {
                guard var pod = cluster.pods.first(where: { $0.workload == workload.id && $0.isHealthy }) else {
                    continue
                }
                pod.isPrimary = true
                cluster.apply(.pod(pod))
            }
            switches += plan(cluster, maxOut: 2).switchovers(on: cluster)
            before += Self.planIgnoringPrimaries(cluster, 2).switchovers(on: cluster)
        }
        #expect(switches < before, "\(switches) and \(before)")
    }

    private static func planIgnoringPrimaries(_ cluster: Cluster, _ maxOut: Int) -> Plan {
        var cluster = cluster
        for var pod in cluster.pods where pod.isPrimary {
            pod.isPrimary = false
            cluster.apply(.pod(pod))
        }
        return plan(cluster, maxOut: maxOut)
    }
}

extension Plan {
    /// The number of switchovers in the plan, if the first remaining replica always becomes the new primary.
    fileprivate func switchovers(on cluster: Cluster) -> Int {
        var homes = Dictionary(uniqueKeysWithValues: cluster.pods.map { ($0.id, $0.node ?? "") })
        var leaders = cluster.pods.filter(\.isPrimary).reduce(into: [:]) { $0[$1.workload] = $1.id }
        var count = 0
        for wave in waves {
            let out = Set(wave.nodes)
            for (workload, leader) in leaders where out.contains(homes[leader] ?? "") {
                let others = cluster.pods.filter { $0.workload == workload && !out.contains(homes[$0.id] ?? "") }
                leaders[workload] = others.first?.id ?? leader
                count += 1
            }
            for move in wave.moves { homes[move.pod] = move.to }
        }
        return count
    }
}
