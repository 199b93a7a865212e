import ClusterModel
import TestSupport
import Testing

@testable import PlanModel

struct VerifierRandomTests {
    @Test(arguments: 0..<UInt64(TestThoroughness.cases(15, of: 60)))
    func `the verifier agrees with a naive verifier on random plans`(seed: UInt64) {
        var random = SplitMix(seed: seed)
        let cluster = Self.cluster(&random)
        let plan = NaivePlanner(cluster: cluster).plan()
        let recount = NaiveVerifier(cluster: cluster, maxOut: 1)
        #expect(plan.violations(on: cluster) == [])
        #expect(recount.accepts(plan.waves))
        guard !plan.waves.isEmpty else { return }
        for _ in 0..<40 {
            var changed = plan
            Self.mutate(&changed.waves, &random)
            let violations = changed.violations(on: cluster)
            #expect(violations.isEmpty == recount.accepts(changed.waves), "\(violations) for \(changed.waves)")
        }
    }

    @Test func `the random mutations give both valid and invalid plans`() {
        var verdicts: Set<Bool> = []
        for seed in 0..<20 as Range<UInt64> {
            var random = SplitMix(seed: seed)
            let cluster = Self.cluster(&random)
            var plan = NaivePlanner(cluster: cluster).plan()
            guard !plan.waves.isEmpty else { continue }
            Self.mutate(&plan.waves, &random)
            verdicts.insert(plan.violations(on: cluster).isEmpty)
        }
        #expect(verdicts == [true, false])
    }

    private static func cluster(_ random: inout SplitMix) -> Cluster {
        let count = Int.random(in: 3...6, using: &random)
        return Cluster.with(nodes: count) { builder in
            for number in 0..<Int.random(in: 2...5, using: &random) {
                let places = (0..<Int.random(in: 1...4, using: &random)).map { _ in
                    "w-\(Int.random(in: 1...count, using: &random))"
                }
                let cpu = Int64.random(in: 1...12, using: &random) * 100
                builder.addWorkload("app-\(number)", on: places, cpu: cpu)
                if Bool.random(using: &random) {
                    let size = CountOrPercent.count(Int.random(in: 1...2, using: &random))
                    builder.addBudget("app-\(number)", app: "app-\(number)", .maxUnavailable(size))
                }
            }
        }
    }

    /// Makes one random change to the waves.
    private static func mutate(_ waves: inout [Wave], _ random: inout SplitMix) {
        let wave = Int.random(in: waves.indices, using: &random)
        let other = Int.random(in: waves.indices, using: &random)
        let node = "w-\(Int.random(in: 1...6, using: &random))"
        let index = waves[wave].moves.indices.randomElement(using: &random)
        switch (Int.random(in: 0..<9, using: &random), index) {
        case (0, let index?): waves[wave].moves.remove(at: index)
        case (1, let index?): waves[wave].moves.append(waves[wave].moves[index])
        case (2, let index?): waves[wave].moves[index].from = node
        case (3, let index?): waves[wave].moves[index].pod.name += "-gone"
        case (4, _): waves[wave].rounds += Int.random(in: -1...1, using: &random)
        case (5, _): (waves[wave].nodes, waves[other].nodes) = (waves[other].nodes, waves[wave].nodes)
        case (6, _): waves[wave].nodes.append(node)
        case (_, let index?): waves[wave].moves[index].to = node
        default: waves.remove(at: wave)
        }
    }
}

/// Drains one node at a time, and puts every pod on the first node with capacity. Skips nodes that cannot be drained.
private struct NaivePlanner {
    var cluster: Cluster

    func plan() -> Plan {
        let recount = NaiveVerifier(cluster: cluster, maxOut: 1)
        var waves: [Wave] = []
        for node in cluster.nodes {
            let wave = wave(for: node.name, after: waves, recount)
            if let wave, recount.accepts(waves + [wave]) { waves.append(wave) }
        }
        return Plan(waves, PlanRequest(purpose: .maintenance), MaintenancePolicy(maxOut: .count(1)))
    }

    private func wave(for node: String, after waves: [Wave], _ recount: NaiveVerifier) -> Wave? {
        var places = recount.nodeOfPod(after: waves)
        var moves: [PlannedPodMove] = []
        for pod in cluster.pods where places[pod.id] == node {
            let target = cluster.nodes.first { target in
                target.name != node
                    && recount.load(of: target.name, places) + pod.requests.cpu <= target.allocatable.cpu
            }
            guard let target else { return nil }
            places[pod.id] = target.name
            moves.append(PlannedPodMove(pod: pod.id, from: node, to: target.name))
        }
        let rounds = recount.rounds(for: moves.map(\.pod))
        return Wave(number: (waves.last?.number ?? 0) + 1, rounds: rounds, nodes: [node], moves: moves)
    }
}

/// An independent implementation of the rules, for clusters with only healthy pods and only CPU and pod limits.
private struct NaiveVerifier {
    var cluster: Cluster
    var maxOut: Int

    func nodeOfPod(after waves: [Wave]) -> [PodID: String] {
        var places = Dictionary(uniqueKeysWithValues: cluster.pods.map { ($0.id, $0.node ?? "") })
        for move in waves.flatMap(\.moves) { places[move.pod] = move.to }
        return places
    }

    func load(of node: String, _ places: [PodID: String]) -> Int64 {
        cluster.pods.filter { places[$0.id] == node }.reduce(0) { $0 + $1.requests.cpu }
    }

    /// The allowed disruptions of the pod's workload: the `maxUnavailable` of its PDB, or 1 without a PDB.
    private func allowed(_ pod: PodID) -> Int {
        let budget = cluster.budgets.first { pod.name.hasPrefix("\($0.id.name)-") }
        guard case .maxUnavailable(.count(let count)) = budget?.rule else { return 1 }
        return min(count, cluster.pods.count { group($0.id) == group(pod) })
    }

    private func group(_ pod: PodID) -> Substring { pod.name[..<(pod.name.lastIndex(of: "-") ?? pod.name.endIndex)] }

    func rounds(for pods: [PodID]) -> Int {
        Dictionary(grouping: pods, by: group).values.map { pods in
            let most = pods.first.map(allowed) ?? 1
            return (pods.count + most - 1) / most
        }.max() ?? 1
    }

    func accepts(_ waves: [Wave]) -> Bool {
        let nodes = waves.flatMap(\.nodes)
        guard Set(nodes).count == nodes.count, nodes.allSatisfy({ cluster.node($0) != nil }) else { return false }
        return waves.indices.allSatisfy { accepts(waves[$0], before: nodeOfPod(after: Array(waves[..<$0]))) }
    }

    private func accepts(_ wave: Wave, before: [PodID: String]) -> Bool {
        let leaving = before.filter { wave.nodes.contains($0.value) }.map(\.key)
        let moved = wave.moves.map(\.pod)
        guard moved.sorted() == leaving.sorted(), (1...maxOut).contains(wave.nodes.count) else { return false }
        guard wave.moves.allSatisfy({ before[$0.pod] == $0.from && !wave.nodes.contains($0.to) }) else { return false }
        guard wave.rounds >= rounds(for: leaving) else { return false }
        var after = before
        for move in wave.moves { after[move.pod] = move.to }
        return Set(wave.moves.map(\.to)).allSatisfy { name in
            guard let node = cluster.node(name) else { return false }
            return load(of: name, after) <= node.allocatable.cpu && after.values.count { $0 == name } <= 10
        }
    }
}
