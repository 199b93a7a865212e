import ClusterModel
import TestSupport
import Testing

@testable import PlanModel
@testable import Planning

struct RebalancerTests {
    private func moves(_ cluster: Cluster, sparing spared: Set<WorkloadID> = []) -> [PlannedPodMove] {
        let rebalancing = Rebalancer(cluster, defaultBudget: .count(1), sparing: spared)
        return Array(IteratorSequence(rebalancing).prefix(100))
    }

    /// Three workloads each have one pod on `w-1` and one on `w-2`. The node `w-3` is empty.
    private func unbalancedCluster(_ change: (inout ClusterBuilder) -> Void = { _ in }) -> Cluster {
        .with(nodes: 3) { builder in
            for app in ["a", "b", "c"] { builder.addWorkload(app, on: ["w-1", "w-2"]) }
            change(&builder)
        }
    }

    @Test func `pods move from full nodes to the empty one while the balance improves`() {
        let moves = moves(unbalancedCluster())
        #expect(moves.map(\.to) == ["w-3", "w-3"])
        #expect(Set(moves.map(\.from)) == ["w-1", "w-2"])
    }

    @Test func `the utilization range reflects the moves`() {
        var rebalancing = Rebalancer(unbalancedCluster(), defaultBudget: .count(1))
        #expect(rebalancing.utilization == NodeUtilizationRange(highest: 75, lowest: 0))
        while rebalancing.next() != nil {}
        #expect(rebalancing.utilization == NodeUtilizationRange(highest: 50, lowest: 50))
    }

    @Test func `nodes that are about as full as each other are left alone`() {
        let cluster = Cluster.with(nodes: 2) { builder in
            builder.addWorkload("a", on: ["w-1", "w-2"])
            builder.addWorkload("b", on: ["w-1", "w-2"], cpu: 200)
        }
        #expect(moves(cluster).isEmpty)
    }

    @Test func `single pods, StatefulSets and workloads with a missing pod are not moved`() {
        let cluster = Cluster.with(nodes: 3) { builder in
            builder.addWorkload("single", on: ["w-1"])
            builder.addWorkload("ordered", kind: "StatefulSet", on: ["w-1", "w-2"])
            builder.addWorkload("weak", on: ["w-1", "w-2"], replicas: 3)
        }
        #expect(moves(cluster).isEmpty)
    }

    @Test func `a single pod that starts first may move`() {
        let cluster = Cluster.with(nodes: 2) { builder in
            builder.addWorkload("single", on: ["w-1"])
            builder.addWorkload("other", on: ["w-1"])
            builder["single-1"].startsFirst = true
        }
        #expect(moves(cluster).map(\.pod.name) == ["single-1"])
    }

    @Test func `pods that may not be evicted, or fit nowhere else, are not moved`() {
        func pods(_ change: @escaping (inout Pod) -> Void) -> (inout ClusterBuilder) -> Void {
            { builder in for index in builder.pods.indices { change(&builder.pods[index]) } }
        }
        func budgets(_ names: [String], _ rule: DisruptionBudget.Rule) -> (inout ClusterBuilder) -> Void {
            { builder in
                for app in ["a", "b", "c"] { for name in names { builder.addBudget(app + name, app: app, rule) } }
            }
        }
        let changes: [(inout ClusterBuilder) -> Void] = [
            pods { $0.doNotEvictAnnotation = .doNotDisrupt }, pods { $0.isPrimary = true },
            pods { $0.claims = ["data"] },
            pods { $0.hold = "2026-12-24" }, pods { $0.evictionRisks = [.gate("wait")] },
            pods { $0.terminating = true },
            pods { $0.pin() }, budgets([""], .minAvailable(.count(2))),
            budgets(["1", "2"], .maxUnavailable(.count(1))),
            { $0[node: "w-3"].taints = [Taint(key: "gpu", effect: .noSchedule)] },
            { $0[node: "w-3"].unschedulable = true },
        ]
        for (number, change) in changes.enumerated() {
            #expect(moves(unbalancedCluster(change)).isEmpty, "change \(number)")
        }
        let cluster = unbalancedCluster()
        #expect(moves(cluster, sparing: Set(cluster.workloads.keys)).isEmpty)
    }

    @Test func `rebalancing never worsens the zone spread of replicas`() {
        let cluster = Cluster.with(nodes: 0) { builder in
            for (name, zone) in [("w-1", "a"), ("w-2", "b"), ("w-3", "b")] { builder.addNode(name, zone: zone) }
            for app in ["a", "b", "c"] { builder.addWorkload(app, on: ["w-1", "w-2"]) }
        }
        // Only pods that are already in zone b may move to `w-3`.
        #expect(moves(cluster).allSatisfy { $0.from == "w-2" })
        #expect(!moves(cluster).isEmpty)
    }

    @Test func `on random clusters no node gets fuller than the fullest was, and no rule is broken`() {
        var count = 0
        for seed in 1...UInt64(TestThoroughness.cases(300, of: 5000)) {
            var random = RandomClusterGenerator(seed: seed)
            var cluster = random.make()
            for _ in 0..<Rebalancer.maxMoves {
                var rebalancing = Rebalancer(cluster, defaultBudget: .count(1))
                let before = rebalancing.utilization
                guard let move = rebalancing.next(), var pod = cluster.pod(move.pod) else { break }
                count += 1
                #expect(rebalancing.utilization.highest <= before.highest, "seed \(seed)")
                #expect(pod.isHealthy && pod.node == move.from, "seed \(seed)")
                for budget in cluster.budgets(of: pod) {
                    let healthy = cluster.pods.count { budget.selects($0) && $0.isHealthy }
                    let kept = budget.rule.desiredHealthy(of: cluster.expectedPods(of: budget))
                    #expect(healthy > kept, "seed \(seed): \(budget.id)")
                }
                pod.node = move.to
                cluster.apply(.pod(pod))
                let used = cluster.pods(on: move.to).filter { !$0.isFinished }.reduce(.zero) { $0 + $1.requests }
                let node = cluster.node(move.to)
                #expect(node?.allocatable.covers(used) == true && node?.unschedulable == false, "seed \(seed)")
            }
            #expect(moves(cluster).isEmpty, "seed \(seed) comes to no end")
        }
        #expect(count > 100, "\(count)")
    }

    @Test func `the rebalance summary of a plan predicts a better balance`() {
        let cluster = Cluster.with(nodes: 4) { builder in
            for app in ["a", "b", "c", "d"] {
                builder.addWorkload(app, on: ["w-1", "w-2", "w-3", "w-4"].shuffledBy(app))
            }
        }
        let sum = RebalanceSummary(after: plan(cluster), in: cluster)
        #expect(
            sum.pods > 0 && sum.after.highest <= sum.before.highest && sum.after.lowest > sum.before.lowest,
            "\(sum)"
        )
    }
}

extension [String] {
    /// Two consecutive elements. The start position depends on `letter`.
    fileprivate func shuffledBy(_ letter: String) -> [String] {
        let start = Int(letter.utf8.first ?? 0)
        return (0..<2).map { self[(start + $0) % count] }
    }
}
