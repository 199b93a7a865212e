import ClusterModel
import TestSupport
import Testing

@testable import PlanModel
@testable import Planning

/// Compares the planner's number of waves with the minimum from a brute-force search, on small clusters.
@Suite struct PlannerBruteForceTests {
    /// A random cluster with nodes of equal size, pods of one or two cores, and a PDB for each workload.
    private struct SmallCluster {
        var nodes = 4
        var maxOut = 2
        var capacity = 4
        var home: [Int] = []
        var size: [Int] = []
        var workload: [Int] = []
        var allowed: [Int] = []

        init(seed: UInt64) {
            var generator = SeededRandomGenerator(seed: seed)
            func below(_ bound: Int) -> Int { Int(generator.next() % UInt64(bound)) }
            nodes = 4 + below(2)
            let groups = 2 + below(2)
            for group in 0..<groups {
                let pods = 1 + below(3)
                allowed.append(1 + below(2))
                for _ in 0..<pods where home.count < 6 {
                    let node = below(nodes)
                    let size = 1 + below(2)
                    if zip(home, self.size).reduce(size, { $0 + ($1.0 == node ? $1.1 : 0) }) > capacity { continue }
                    home.append(node)
                    self.size.append(size)
                    workload.append(group)
                }
            }
        }

        var cluster: Cluster {
            .with(nodes: 0) { builder in
                let allocatable = ResourceAmounts(cpu: Int64(capacity) * 1000, pods: 10)
                for node in 0..<nodes { builder.addNode("w-\(node)", allocatable: allocatable) }
                for group in allowed.indices {
                    let pods = workload.indices.filter { workload[$0] == group }
                    builder.addWorkload("app-\(group)", on: pods.map { "w-\(home[$0])" })
                    for (number, pod) in zip(1..., pods) {
                        builder["app-\(group)-\(number)"].requests.cpu = Int64(size[pod]) * 1000
                    }
                    builder.addBudget("app-\(group)", app: "app-\(group)", .maxUnavailable(.count(allowed[group])))
                }
            }
        }

        private struct State: Hashable {
            var home: [Int]
            var left: Set<Int>
        }

        /// The minimum number of waves that drains all nodes. Nil if some node can never be drained.
        ///
        /// - Parameter inMoreRounds: True if a wave may have more rounds than any single node of it needs.
        func fewestWaves(inMoreRounds: Bool) -> Int? {
            var states: Set<State> = [State(home: home, left: Set(0..<nodes))]
            var seen = states
            var waves = 0
            while !states.isEmpty {
                if states.contains(where: \.left.isEmpty) { return waves }
                waves += 1
                var next: Set<State> = []
                for state in states { expand(state, inMoreRounds) { if seen.insert($0).inserted { next.insert($0) } } }
                states = next
            }
            return nil
        }

        private func expand(_ state: State, _ inMoreRounds: Bool, _ visit: (State) -> Void) {
            let left = state.left.sorted()
            for (position, first) in left.enumerated() {
                for second in [first] + left[(position + 1)...] {
                    let wave: Set<Int> = [first, second]
                    if wave.count > maxOut || !(inMoreRounds || keepsBudgets(state.home, wave)) { continue }
                    let left = state.left.subtracting(wave)
                    spread(state.home, wave, left, from: 0) { visit(State(home: $0, left: left)) }
                }
            }
        }

        private func keepsBudgets(_ home: [Int], _ wave: Set<Int>) -> Bool {
            func count(_ group: Int, on nodes: Set<Int>) -> Int {
                home.indices.count { workload[$0] == group && nodes.contains(home[$0]) }
            }
            let rounds =
                wave.flatMap { node in
                    allowed.indices.map { (count($0, on: [node]) + allowed[$0] - 1) / allowed[$0] }
                }.max() ?? 1
            return allowed.indices.allSatisfy { count($0, on: wave) <= max(1, rounds) * allowed[$0] }
        }

        /// Visits every placement of the wave's pods that adds no eviction round to a target node.
        private func spread(
            _ home: [Int],
            _ wave: Set<Int>,
            _ left: Set<Int>,
            from start: Int,
            _ visit: ([Int]) -> Void
        ) {
            let next = home.indices.first { $0 >= start && wave.contains(home[$0]) }
            guard let pod = next else { return visit(home) }
            for node in 0..<nodes where !wave.contains(node) {
                let load = home.indices.reduce(0) { $0 + (home[$1] == node ? size[$1] : 0) }
                if load + size[pod] > capacity { continue }
                let same = home.indices.count { home[$0] == node && workload[$0] == workload[pod] }
                if left.contains(node) && same + 1 > allowed[workload[pod]] { continue }
                var moved = home
                moved[pod] = node
                spread(moved, wave, left, from: pod + 1, visit)
            }
        }
    }

    @Test func `the number of waves is minimal on most small clusters, and at most one above the minimum`() {
        var same = 0
        var total = 0
        for seed in 1...UInt64(TestThoroughness.cases(8, of: 60)) {
            let puzzle = SmallCluster(seed: seed)
            let plan = plan(puzzle.cluster, maxOut: puzzle.maxOut, effort: 40)
            guard let fewest = puzzle.fewestWaves(inMoreRounds: false) else {
                #expect(!plan.obstacles.isEmpty, "seed \(seed)")
                continue
            }
            total += 1
            #expect(plan.obstacles.isEmpty, "seed \(seed)")
            #expect(plan.totals.waves >= puzzle.fewestWaves(inMoreRounds: true) ?? 0, "seed \(seed)")
            #expect(plan.totals.waves <= fewest + 1, "seed \(seed)")
            if plan.totals.waves <= fewest { same += 1 }
        }
        #expect(total > TestThoroughness.cases(4, of: 40))
        #expect(same >= total - max(1, total / 10), "\(same) of \(total)")
    }
}
