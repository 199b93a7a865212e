import ClusterModel
import TestSupport
import Testing

@testable import PlanModel
@testable import Verifier

/// A run verifies a wave on the relevant part of the cluster only. The result must be the same as on the whole cluster.
struct ClusterSubsetRuleTests {
    private static let now = Instant(milliseconds: 0)

    private func verifier(_ cluster: Cluster, _ policy: MaintenancePolicy) -> PlanVerifier {
        PlanVerifier(cluster: cluster, policy: policy, request: PlanRequest(purpose: .maintenance))
    }

    /// A wave of one or two nodes, with a random target node for each pod.
    private func wave(in cluster: Cluster, _ random: inout SplitMix) -> Wave {
        let names = cluster.nodes.map(\.name).shuffled(using: &random)
        let leaving = Array(names.prefix(Int.random(in: 1...2, using: &random)))
        let moves = cluster.pods.compactMap { pod -> PlannedPodMove? in
            guard let from = pod.node, leaving.contains(from), pod.isEvictedByDrain else { return nil }
            return names.randomElement(using: &random).map { PlannedPodMove(pod: pod.id, from: from, to: $0) }
        }
        return Wave(number: 1, rounds: Int.random(in: 1...2, using: &random), nodes: leaving, moves: moves)
    }

    private func violations(on wave: Wave, _ verifier: PlanVerifier) -> [PlanViolation] {
        verifier.liveViolations(of: wave.nodes, rounds: wave.rounds, placements: wave.moves, at: Self.now)
    }

    @Test func `the relevant part of the cluster gives the same violations as the whole cluster`() {
        var (refused, smaller) = (0, 0)
        let count = TestThoroughness.cases(1500, of: 20_000)
        for seed in 1...UInt64(count) {
            var random = SplitMix(seed: seed)
            let puzzle = RandomRuleCluster(seed: seed)
            let cluster = puzzle.cluster
            let wave = wave(in: cluster, &random)
            let near = cluster.relevantPart(forDraining: Set(wave.nodes))
            let policy = puzzle.policy
            let whole = violations(on: wave, verifier(cluster, policy))
            #expect(violations(on: wave, verifier(near, policy)) == whole, "seed \(seed)")
            if !whole.isEmpty { refused += 1 }
            if near.pods.count < cluster.pods.count { smaller += 1 }
        }
        #expect(refused > count / 4 && refused < count * 9 / 10, "\(refused) refused")
        #expect(smaller > count / 5, "\(smaller) smaller")
    }

    @Test func `the relevant part of the cluster admits the same early starts as the whole cluster`() {
        for seed in 1...UInt64(TestThoroughness.cases(300, of: 4000)) {
            var random = SplitMix(seed: seed)
            var generator = RandomClusterGenerator(seed: seed)
            let cluster = generator.make().withServiceGroup
            let names = cluster.nodes.map(\.name).shuffled(using: &random)
            let (out, candidates) = (Array(names.prefix(1)), Array(names.dropFirst().prefix(3)))
            func admissible(in cluster: Cluster) -> [String] {
                let policy = MaintenancePolicy(
                    maxOut: .count(3),
                    defaultBudget: seed.isMultiple(of: 2) ? .count(1) : nil
                )
                return verifier(cluster, policy)
                    .nodesSafeToDrain(among: candidates, whileUnavailable: out, draining: out, at: Self.now)
            }
            let near = cluster.relevantPart(forDraining: Set(out + candidates))
            #expect(admissible(in: near) == admissible(in: cluster), "seed \(seed)")
        }
    }
}

extension Pod {
    fileprivate var isEvictedByDrain: Bool { !isDaemon && !isMirror && !isFinished && !terminating }
}
