extension PlanVerifier.WaveReplay {
    /// In r rounds a wave evicts at most r times what a budget allows, and r is at least what its neediest node needs by
    /// itself.
    func budgetViolations(_ evicted: [[Int]], wave: Wave) -> [PlanViolation] {
        let perNode = evicted.map(countedEvictions)
        let needed = neededRounds(perNode)
        var violations: [PlanViolation] = []
        if wave.rounds < needed {
            violations.append(.rounds(claimed: wave.rounds, needed: needed, wave: wave.number))
        }
        let total = Self.sum(perNode)
        for (limit, evictions) in total.sorted(by: { $0.key < $1.key }) {
            let allowance = verifier.disruptionsAllowed.limits[limit]
            // Further rounds help where pods are counted, not where nodes are.
            let availableRounds = allowance.isPerNode ? 1 : wave.rounds
            if let fewest = minRounds(for: evictions, limit), fewest <= availableRounds { continue }
            violations.append(
                .budget(
                    allowance.name,
                    evictions: evictions,
                    allowed: allowed[limit],
                    rounds: wave.rounds,
                    isDefault: allowance.isDefault,
                    wave: wave.number
                )
            )
        }
        return violations
    }

    /// What draining the wave's nodes costs each allowance.
    func evictionsByLimit(of wave: Wave) -> [Int: Int] { Self.sum(evictions(of: wave).map(countedEvictions)) }

    private static func sum(_ perNode: [[Int: Int]]) -> [Int: Int] {
        perNode.reduce(into: [:]) { sum, counts in sum.merge(counts, uniquingKeysWith: +) }
    }

    /// Evictions that count, by allowance.
    private func countedEvictions(_ pods: [Int]) -> [Int: Int] {
        let counts = countedPods(pods)
        return counts.reduce(into: [:]) {
            $0[$1.key] = verifier.disruptionsAllowed.limits[$1.key].isPerNode ? 1 : $1.value
        }
    }

    private func countedPods(_ pods: [Int]) -> [Int: Int] {
        pods.reduce(into: [:]) { counts, pod in
            switch verifier.disruptionsAllowed.eviction(of: pod) {
            case .free: break
            case .counted(let limit): counts[limit, default: 0] += 1
            case .several(let budgets, let limits):
                if waivesTwoBudgets(pod, budgets) { for limit in limits { counts[limit, default: 0] += 1 } }
            }
        }
    }

    /// An allowance of none has no number of rounds; it is refused whatever the rounds.
    private func neededRounds(_ perNode: [[Int: Int]]) -> Int {
        perNode.joined().reduce(1) { needed, count in max(needed, minRounds(for: count.value, count.key) ?? 1) }
    }

    /// The fewest rounds for that many evictions; nil where none is allowed.
    private func minRounds(for evictions: Int, _ limit: Int) -> Int? {
        allowed[limit] > 0 ? (evictions + allowed[limit] - 1) / allowed[limit] : nil
    }
}
