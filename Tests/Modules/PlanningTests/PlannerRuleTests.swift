import ClusterModel
import TestSupport
import Testing

@testable import PlanModel

/// Compares plans with a brute-force search, on small clusters with inter-pod rules. The argument is a block of seeds.
@Suite struct PlannerRuleTests {
    private static let blocks = 0..<TestThoroughness.cases(2, of: 40)
    private static let seedsInBlock = 55

    private func seeds(_ block: Int) -> Range<Int> {
        (block * Self.seedsInBlock + 1)..<((block + 1) * Self.seedsInBlock + 1)
    }

    private func plan(_ puzzle: RandomRuleCluster, _ cluster: Cluster) -> Plan {
        hop(cluster, puzzle.policy, PlanRequest(purpose: .maintenance), effort: 2)
    }

    @Test(arguments: blocks)
    func `every drainable node is planned, and every obstacle is real`(block: Int) {
        for seed in seeds(block) {
            let puzzle = RandomRuleCluster(seed: UInt64(seed))
            let cluster = puzzle.cluster
            let plan = plan(puzzle, cluster)
            #expect(plan.violations(on: cluster).isEmpty, "seed \(seed)")
            #expect(plan.nodes.count == BruteForceSolver(puzzle).maxDrainableNodes, "seed \(seed)")
            // Checks only every third seed, because this needs one more plan for each obstacle.
            if seed.isMultiple(of: 3) { expectRealObstacles(of: plan, puzzle, cluster, seed: seed) }
        }
    }

    /// Expects that removing a node's obstacles makes this node, or more nodes in total, drainable.
    private func expectRealObstacles(of plan: Plan, _ puzzle: RandomRuleCluster, _ cluster: Cluster, seed: Int) {
        for node in Set(plan.obstacles.compactMap(\.node)).sorted() {
            let findings = plan.obstacles.filter { $0.node == node }
            guard let cleared = cleared(cluster, of: findings) else { continue }
            let replan = self.plan(puzzle, cleared)
            let gains = replan.nodes.contains(node) || replan.nodes.count > plan.nodes.count
            #expect(gains, "seed \(seed), \(node): \(findings.map(\.message))")
        }
    }

    /// The same cluster without the rules that the findings name. Nil if there are no findings.
    private func cleared(_ cluster: Cluster, of findings: [Finding]) -> Cluster? {
        if findings.isEmpty { return nil }
        let rules = Set(findings.map(\.rule))
        var nodes = cluster.nodes
        if rules.contains(.noCapacity) { for index in nodes.indices { nodes[index].allocatable.cpu *= 10 } }
        var volumes = Array(cluster.volumes.values)
        if rules.contains(.volume) { for index in volumes.indices { volumes[index].topology = [:] } }
        var budgets = cluster.budgets
        if rules.contains(.budgetDeadlock) {
            for index in budgets.indices { budgets[index].rule = .maxUnavailable(.count(9)) }
        }
        let pods = cluster.pods.map { pod in
            var cleared = pod.cleared(of: rules)
            if pod.hasDifferentReplacement { cleared.replacementSpec = .other(pod.replacement.cleared(of: rules)) }
            return cleared
        }
        return Cluster(
            nodes: nodes,
            pods: pods,
            workloads: Array(cluster.workloads.values),
            budgets: budgets,
            volumes: volumes,
            volumeLimits: rules.contains(.noCapacity) ? [:] : cluster.volumeLimits,
            devices: rules.contains(.noCapacity) ? DRADeviceInventory() : cluster.devices
        )
    }

    @Test(.thorough) func `the seeds cover every rule`() {
        let wanted: Set<Finding.Rule> = [
            .noCapacity, .podAntiAffinity, .podAffinity, .topologySpread, .hostPort, .volume,
        ]
        var rules: Set<Finding.Rule> = []
        for seed in Self.blocks.flatMap(seeds) where !rules.isSuperset(of: wanted) {
            let puzzle = RandomRuleCluster(seed: UInt64(seed))
            rules.formUnion(plan(puzzle, puzzle.cluster).obstacles.map(\.rule))
        }
        #expect(rules.isSuperset(of: wanted), "\(rules)")
    }
}

extension Pod {
    /// The pod without the inter-pod constraints that `rules` names.
    fileprivate func cleared(of rules: Set<Finding.Rule>) -> Pod {
        var pod = self
        if rules.contains(.podAntiAffinity) { pod.podAntiAffinity = [] }
        if rules.contains(.podAffinity) { pod.podAffinity = [] }
        if rules.contains(.topologySpread) { pod.topologySpread = [] }
        if rules.contains(.hostPort) { pod.hostPorts = [] }
        return pod
    }
}
