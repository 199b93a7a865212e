import PlanModel

extension PlanVerifier.WaveReplay {
    /// Checks that the plan gives the wave, and each of its nodes, enough rounds (batches) of evictions. For example, 6
    /// pods under `maxUnavailable: 2` need 3 rounds.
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
            // Some Kubernetes operators relax their PDB for only one node per wave. More batches of evictions do not
            // help then.
            let availableRounds = allowance.isPerNode ? 1 : wave.rounds
            if let fewest = minRounds(for: evictions, limit), fewest <= availableRounds { continue }
            violations.append(
                .budget(
                    allowance.name,
                    evictions: evictions,
                    allowed: allowedEvictions[limit],
                    rounds: wave.rounds,
                    isDefault: allowance.isDefault,
                    wave: wave.number
                )
            )
        }
        return violations
    }

    /// The number of the wave's evictions under each disruption limit, such as a PDB.
    func evictionsByLimit(of wave: Wave) -> [Int: Int] { Self.sum(evictions(of: wave).map(countedEvictions)) }

    private static func sum(_ perNode: [[Int: Int]]) -> [Int: Int] {
        perNode.reduce(into: [:]) { sum, counts in sum.merge(counts, uniquingKeysWith: +) }
    }

    /// Counts one node's evictions for each disruption limit, such as a PDB. If a limit allows one whole node at a
    /// time, the node counts as one eviction.
    private func countedEvictions(_ pods: [Int]) -> [Int: Int] {
        let counts = countedPods(pods)
        return counts.reduce(into: [:]) {
            $0[$1.key] = verifier.disruptionsAllowed.limits[$1.key].isPerNode ? 1 : $1.value
        }
    }

    private func countedPods(_ pods: [Int]) -> [Int: Int] {
        pods.reduce(into: [:]) { counts, pod in
            if let limit = verifier.disruptionsAllowed.dataSystemLimits[pod] { counts[limit, default: 0] += 1 }
            switch verifier.disruptionsAllowed.applicableLimits(for: pod) {
            case .free: break
            case .counted(let limit): counts[limit, default: 0] += 1
            case .several(let budgets, let limits):
                if acceptsOverlappingBudgets(pod, budgets) { for limit in limits { counts[limit, default: 0] += 1 } }
            }
        }
    }

    /// How many batches of evictions the slowest node needs. Limits that allow no eviction are skipped, because another
    /// check reports them.
    private func neededRounds(_ perNode: [[Int: Int]]) -> Int {
        perNode.joined().reduce(1) { needed, count in max(needed, minRounds(for: count.value, count.key) ?? 1) }
    }

    /// How many rounds (batches of parallel evictions) are needed for `evictions` under one disruption limit, such as a
    /// PDB. Nil if the limit allows no eviction.
    private func minRounds(for evictions: Int, _ limit: Int) -> Int? {
        allowedEvictions[limit] > 0 ? (evictions + allowedEvictions[limit] - 1) / allowedEvictions[limit] : nil
    }
}
