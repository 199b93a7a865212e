import ClusterModel
import PlanModel
import Planning
import Rollout
import Simulation
import TestSupport
import Testing

/// Checks on the fake cluster, with its scheduler, that rebalancing moves pods to the last drained node without an
/// outage.
struct RebalanceRunTests {
    private func cluster(seed: UInt64) -> FakeKubernetes {
        var cluster = FakeKubernetes(seed: seed, startingAt: Instant(milliseconds: 1_795_413_600_000))
        for number in 1...5 { cluster.create(.node(name: "n\(number)")) }
        for number in 1...8 {
            let pod = FakePodTemplate(cpu: "400m", memory: "1Gi")
            cluster.create(.deployment("shop", "web\(number)", replicas: 2 + number % 2, pod: pod))
            cluster.create(.budget("shop", "web\(number)", maxUnavailable: 1))
        }
        cluster.advanceUntilIdle()
        return cluster
    }

    @Test func `the last node does not stay empty, and no workload has an outage`() throws {
        var sums: [RebalanceSummary] = []
        for seed in 1...UInt64(TestThoroughness.cases(5, of: 60)) {
            let cluster = cluster(seed: seed)
            let waves = (1...5).map { Wave(number: $0, rounds: 1, nodes: ["n\($0)"], moves: []) }
            var run = VirtualTimeRun(on: cluster, waves, rebalances: true)
            #expect(run.drive() == .finished)
            #expect(run.users?.outages.isEmpty == true, "seed \(seed)")
            #expect(run.pdbChecker.violations.isEmpty, "seed \(seed)")
            let all = run.events.compactMap { if case .rebalanced(let sum) = $0.event { sum } else { nil } }
            sums.append(try #require(all.first))
        }
        #expect(
            sums.allSatisfy {
                $0.pods > 0 && $0.after.highest <= $0.before.highest && $0.after.lowest > $0.before.lowest
            }
        )
        print("practice clusters: \(sums.map(\.text).joined(separator: "; "))")
    }
}
