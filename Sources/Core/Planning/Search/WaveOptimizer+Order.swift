import PlanModel

/// Moves heavily loaded nodes to earlier waves, unless the plan gets worse.
///
/// The real scheduler does not follow the plan exactly. So each wave splits the free capacity into smaller pieces. Late
/// in the run, a nearly full cluster might have no room for such a node's pods.
extension WaveOptimizer {
    /// A wave is heavily loaded if its pods request at least this fraction of the cluster's free capacity. The pods of
    /// a smaller wave are assumed to fit at any point in the run.
    private static let significantLoad = 0.25

    mutating func bringForwardFullNodes() {
        let free = totalFreeCapacity
        if best.draft.waves.count < 3 || !best.draft.unplanned.isEmpty { return }
        if (best.draft.waves.map { load(of: $0, free) }.max() ?? 0) < Self.significantLoad { return }
        var assignment = currentAssignment
        var current = simulate(assignment, from: 0, of: nil)
        guard draft(of: current).cost <= best.draft.cost else { return }
        best = (draft(of: current), current.end)
        var lowest = positionWeightedLoad(of: current, free)
        var idle = 0
        while idle < Self.maxIdleSteps, remainingSteps > 0 {
            idle += 1
            var trial = assignment
            guard let first = trial.mutate(&generator) else { continue }
            let outcome = simulate(trial, from: first, of: current)
            let (draft, score) = (draft(of: outcome), positionWeightedLoad(of: outcome, free))
            if draft.cost > best.draft.cost || draft.cost == best.draft.cost && score >= lowest { continue }
            (assignment, current, lowest, idle) = (trial, outcome, score, 0)
            best = (draft, outcome.end)
        }
    }

    private static let maxIdleSteps = 200

    /// The total free amount of each resource after the last wave, on all schedulable nodes together.
    private var totalFreeCapacity: [Double] {
        let end = best.end
        let nodes = end.phase.indices.filter { end.phase[$0] != .gone && start.indexed.isSchedulable[$0] }
        return start.indexed.resources.indices.map { column in
            nodes.reduce(0) { $0 + Double(max(0, end.free[$1, column])) }
        }
    }

    /// A score for the order of the waves: the sum of each wave's resource load multiplied by its position. A lower
    /// score means that heavily loaded waves come earlier.
    private func positionWeightedLoad(of outcome: NodeToWaveAssignmentResult, _ free: [Double]) -> Double {
        outcome.waves.enumerated().reduce(0) { $0 + Double($1.offset) * load(of: $1.element, free) }
    }

    /// The share of the cluster's free capacity that the wave's evicted pods need. Example: 20% of the CPU and 50% of
    /// the memory gives 0.5, the higher value.
    private func load(of wave: DraftWave, _ free: [Double]) -> Double {
        free.indices.reduce(0) { highest, column in
            let wanted = wave.moves.reduce(0) { $0 + Double(max(0, start.indexed.requests[$1.pod, column])) }
            return wanted > 0 ? max(highest, wanted / max(1, free[column])) : highest
        }
    }
}
