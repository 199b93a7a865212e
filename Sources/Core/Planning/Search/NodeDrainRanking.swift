import PlanModel

/// Decides in which order the search adds nodes to waves. A node goes first if its PDBs need the most batches of
/// evictions.
struct NodeDrainRanking {
    /// For each PDB or other disruption limit: how many batches of evictions remain. For example, 6 evictions with 2
    /// allowed at once need 3 batches.
    private var remainingRounds: [Double]
    /// A random offset for each node's rank, so that search strategies try the nodes in different orders. It is scaled
    /// by `SearchStrategy.noise`.
    let noise: [Double]

    init(_ state: WaveSearchState, style: SearchStrategy) {
        remainingRounds = Array(repeating: 0, count: state.ledger.limits.count)
        var generator = SeededRandomGenerator(seed: style.seed)
        noise = state.phase.map { _ in style.noise * (generator.fraction() - 0.5) }
    }

    mutating func order(_ waiting: [Int], in state: WaveSearchState) -> [Int] {
        for limit in remainingRounds.indices { remainingRounds[limit] = 0 }
        for node in waiting {
            for need in state.limitUsage[node] { remainingRounds[need.limit] += share(need, state) }
        }
        let maxPressure = remainingRounds.max() ?? 0
        let keyed = waiting.map { node in
            (
                node: node, rounds: state.rounds(of: node),
                weight: weight(of: node, in: state, maxPressure: max(maxPressure, 1))
            )
        }
        let order = keyed.sorted { left, right in
            (right.rounds, right.weight, left.node) < (left.rounds, left.weight, right.node)
        }.map(\.node)
        let late = state.task.primaryNodes
        return late.isEmpty ? order : order.filter { !late.contains($0) } + order.filter(late.contains)
    }

    /// How urgent it is to drain the node. Each PDB or other limit of the node's pods has some batches of evictions
    /// left. The result is the largest of these counts.
    func urgency(of node: Int, in state: WaveSearchState) -> Double {
        state.limitUsage[node].reduce(0) { max($0, remainingRounds[$1.limit]) }
    }

    private func weight(of node: Int, in state: WaveSearchState, maxPressure: Double) -> Double {
        var sum = 0.0
        for need in state.limitUsage[node] {
            let tightness = remainingRounds[need.limit] / maxPressure
            sum += share(need, state) * tightness * tightness * tightness
        }
        return sum * (1 + noise[node]) + Double(state.podsOnNode[node].count) / 1000 + max(0, noise[node]) / 10
    }

    private func share(_ need: WaveSearchState.PDBOrDefaultBudgetUsage, _ state: WaveSearchState) -> Double {
        Double(need.evictions) / Double(max(1, state.ledger.allowed[need.limit]))
    }
}
