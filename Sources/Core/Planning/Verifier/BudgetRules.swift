extension PlanVerifier.WaveReplay {
    /// Checks that the plan gives the wave enough rounds of evictions. A round is one batch of parallel evictions. Each
    /// disruption limit, such as a PDB, allows a fixed number of evictions per round. For example, 6 pods under
    /// `maxUnavailable: 2` need 3 rounds. The check covers the whole wave, and also each single node.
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
            // Some PDBs that a Kubernetes operator manages allow evictions on only one node in each wave. Count a
            // single round of evictions for such a PDB, because more rounds would not allow a second node.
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

    /// The number of the wave's evictions under each disruption limit, such as a PDB.
    func evictionsByLimit(of wave: Wave) -> [Int: Int] { Self.sum(evictions(of: wave).map(countedEvictions)) }

    private static func sum(_ perNode: [[Int: Int]]) -> [Int: Int] {
        perNode.reduce(into: [:]) { sum, counts in sum.merge(counts, uniquingKeysWith: +) }
    }

    /// Counts the evictions of one node's pods for each disruption limit, such as a PDB. Some limits allow one whole
    /// node to be drained at a time. For such a limit, all pods of the node count as one eviction.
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

    /// The number of rounds of evictions (batches of parallel evictions) that the slowest node's drain needs. Ignores
    /// disruption limits that allow no eviction; they are reported separately.
    private func neededRounds(_ perNode: [[Int: Int]]) -> Int {
        perNode.joined().reduce(1) { needed, count in max(needed, minRounds(for: count.value, count.key) ?? 1) }
    }

    /// How many rounds (batches of parallel evictions) are needed for `evictions` under one disruption limit, such as a
    /// PDB. Nil if the limit allows no eviction.
    private func minRounds(for evictions: Int, _ limit: Int) -> Int? {
        allowed[limit] > 0 ? (evictions + allowed[limit] - 1) / allowed[limit] : nil
    }
}
