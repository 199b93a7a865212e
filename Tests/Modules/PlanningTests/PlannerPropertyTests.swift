import ClusterModel
import TestSupport
import Testing

@testable import PlanModel

/// Checks properties of every plan on random clusters. The argument is the seed.
@Suite struct PlannerPropertyTests {
    private func plans(_ seed: Int) -> [(cluster: Cluster, plan: Plan)] {
        (0..<5).map { turn in
            var random = RandomClusterGenerator(seed: UInt64(seed * 10 + turn))
            let made = random.make(controlPlaneRunsPods: turn == 4)
            let cluster = turn < 2 ? made : made.withServiceGroup
            let plan = plan(
                cluster,
                maxOut: 1 + turn % 3,
                oneZoneAtATime: turn % 4 == 3,
                defaultBudget: turn.isMultiple(of: 2) ? .count(1) : nil,
                effort: 6
            )
            return (cluster, plan)
        }
    }

    private func expectSound(_ plan: Plan, on cluster: Cluster, _ which: Comment) {
        #expect(plan.violations(on: cluster).isEmpty, which)
        #expect(Set(plan.obstacles.compactMap(\.node) + plan.nodes) == Set(cluster.nodes.map(\.name)), which)
    }

    @Test(arguments: 1...TestThoroughness.cases(8, of: 20))
    func `a plan is valid, plans or blocks each node once, and has no total below its lower bound`(seed: Int) {
        for (turn, (cluster, plan)) in plans(seed).enumerated() {
            let which: Comment = "seed \(seed), turn \(turn)"
            expectSound(plan, on: cluster, which)
            #expect(Set(plan.nodes).count == plan.nodes.count, which)
            #expect(Set(plan.nodes).isDisjoint(with: plan.obstacles.compactMap(\.node)), which)
            #expect(plan.bounds.waves <= plan.totals.waves, which)
            #expect(plan.bounds.rounds <= plan.totals.rounds, which)
            #expect(plan.bounds.evictions <= plan.totals.evictions, which)
        }
    }

    @Test(arguments: 1...TestThoroughness.cases(4, of: 20))
    func `planning is deterministic, and the suggested waivers give a valid plan`(seed: Int) {
        let again = plans(seed)
        for (turn, (cluster, first)) in plans(seed).enumerated() {
            #expect(again[turn].plan == first, "seed \(seed), turn \(turn)")
            var plan = first
            // Waives twice, because the obstacles of pods appear only after their PDBs are waived.
            for _ in 0..<2 {
                var policy = plan.policy
                policy.waivers += plan.obstacles.compactMap { found in
                    found.subject.map { Waiver(found.rule, $0, until: 1) }
                }
                plan = hop(cluster, policy, plan.request, effort: 6)
                expectSound(plan, on: cluster, "seed \(seed), turn \(turn)")
            }
        }
    }

    @Test func `the largest limit on nodes out gives a valid plan`() {
        var random = RandomClusterGenerator(seed: 1)
        let cluster = random.make(controlPlaneRunsPods: false)
        expectSound(plan(cluster, maxOut: .max, effort: 6), on: cluster, "seed 1")
    }

    @Test(.thorough) func `the seeds make clusters with waves, with obstacles and with several rounds`() {
        let all = (1...20).flatMap { plans($0) }.map(\.plan)
        #expect(all.count { $0.totals.waves > 2 } > 25)
        #expect(all.count { !$0.obstacles.isEmpty } > 25)
        #expect(all.contains { plan in plan.waves.contains { $0.rounds > 1 } })
        #expect(all.contains { plan in plan.waves.contains { $0.nodes.count > 1 } })
    }
}
