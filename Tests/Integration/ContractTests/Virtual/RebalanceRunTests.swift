import ClusterModel
import Planning
import Rollout
import Simulation
import TestSupport
import Testing

/// On the practice cluster, whose scheduler chooses the places: the last node does not stay empty, and nobody notices.
struct RebalanceRunTests {
    private func cluster(seed: UInt64) -> FakeKubernetes {
        var cluster = FakeKubernetes(seed: seed, startingAt: Instant(milliseconds: 1_795_413_600_000))
        for number in 1...5 { cluster.create(.node(name: "n\(number)")) }
        for number in 1...8 {
            let pod = FakePodTemplate(cpu: "400m", memory: "1Gi")
            cluster.create(.deployment("shop", "web\(number)", replicas: 2 + number % 2, pod: pod))
            cluster.create(.budget("shop", "web\(number)", maxUnavailable: 1))
        }
        cluster.settle()
        return cluster
    }

    @Test func `the last node does not stay empty, and no user notices`() throws {
        var sums: [RebalanceSummary] = []
        for seed in 1...UInt64(TestThoroughness.cases(5, of: 60)) {
            let cluster = cluster(seed: seed)
            let waves = (1...5).map { Wave(number: $0, rounds: 1, nodes: ["n\($0)"], moves: []) }
            var campaign = VirtualTimeRun(on: cluster, waves, rebalances: true)
            #expect(campaign.drive() == .finished)
            #expect(campaign.users?.outages.isEmpty == true, "seed \(seed)")
            #expect(campaign.witness.violations.isEmpty, "seed \(seed)")
            let all = campaign.events.compactMap { if case .rebalanced(let sum) = $0.event { sum } else { nil } }
            sums.append(try #require(all.first))
        }
        #expect(sums.allSatisfy { $0.pods > 0 && $0.after.most <= $0.before.most && $0.after.least > $0.before.least })
        print("practice clusters: \(sums.map(\.words).joined(separator: "; "))")
    }
}
