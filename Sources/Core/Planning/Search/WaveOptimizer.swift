import PlanModel

/// Improves a candidate plan by moving workers between waves (simulated annealing). Aims first for fewer waves, then
/// for fewer evictions.
struct WaveOptimizer {
    let start: WaveSearchState
    private let controlPlane: [DraftWave]
    private let unplannedControlPlane: [Int]
    private let bounds: PlanLowerBoundsCalculator
    var generator = SeededRandomGenerator(seed: 42)
    /// How many more assignments of workers to waves the optimizer may simulate before it stops.
    var remainingSteps: Int
    var best: (draft: PlanDraft, end: WaveSearchState)
    /// Verifies a candidate plan. The optimizer keeps a better candidate only if it passes this check.
    var isValid: (PlanDraft) -> Bool = { _ in true }

    /// Creates an optimizer for `draft`. `start` is the simulated cluster after the control-plane waves.
    init(
        _ draft: PlanDraft,
        end: WaveSearchState,
        from start: WaveSearchState,
        bounds: PlanLowerBoundsCalculator,
        remainingSteps: Int
    ) {
        self.start = start
        self.bounds = bounds
        self.remainingSteps = remainingSteps
        controlPlane = draft.waves.filter(\.isControlPlane)
        let members = start.task.controlPlane
        unplannedControlPlane = draft.unplanned.filter { members.contains($0) }
        best = (draft, end)
    }

    var currentAssignment: NodeToWaveAssignment {
        NodeToWaveAssignment(
            best.draft.waves,
            left: best.draft.unplanned.filter { !unplannedControlPlane.contains($0) }
        )
    }

    mutating func run() {
        let maxIdle = 60 + 12 * start.task.workers.count
        if !best.draft.unplanned.isEmpty || best.draft.extraRounds > 0 { tryExtraWave(2 * maxIdle) }
        while best.draft.waves.count > bounds.bounds.waves, remainingSteps > 0 {
            if !tryFewerWaves(within: min(remainingSteps, 3 * maxIdle)) { break }
        }
        for _ in 0..<5 where remainingSteps > 0 && !bounds.areMet(by: best.draft) {
            if tryFewerEvictions(maxIdle) == .gaveUp { break }
        }
    }

    /// Tries the plan with one more wave. That might make room for unplanned nodes, or speed up the drains.
    private mutating func tryExtraWave(_ limit: Int) {
        var assignment = currentAssignment
        if best.draft.unplanned.isEmpty { assignment.appendWave() }
        var current = simulate(assignment, from: 0, of: nil)
        anneal(&assignment, &current, limit: limit) {
            $0.unplanned.isEmpty && $0.waves.allSatisfy { $0.extraRounds == 0 }
        }
    }

    /// Tries to remove one wave.
    private mutating func tryFewerWaves(within limit: Int) -> Bool {
        var assignment = currentAssignment
        if assignment.waves.count < 2 || !best.draft.unplanned.isEmpty { return false }
        let sizes = assignment.waves.map(\.count)
        let smallest = sizes.indices.min { (sizes[$0], $0) < (sizes[$1], $1) } ?? 0
        assignment.removeWave(smallest, &generator)
        var current = simulate(assignment, from: 0, of: nil)
        anneal(&assignment, &current, limit: limit) { $0.unplanned.isEmpty }
        let before = best.draft.waves.count
        keepIfBest(current)
        return best.draft.waves.count < before
    }

    /// Looks for a plan with fewer evictions and fewer eviction batches, without adding a wave.
    private mutating func tryFewerEvictions(_ maxIdle: Int) -> AnnealingEnd {
        var assignment = currentAssignment
        var current = simulate(assignment, from: 0, of: nil)
        keepIfBest(current)
        return anneal(&assignment, &current, limit: maxIdle) { _ in false }
    }

    private enum AnnealingEnd {
        case finished
        case gaveUp
    }

    /// True if the annealing is too far from a complete plan to beat the best one. With many workers, a random change
    /// seldom finds room for an unplanned node, and the steps do not suffice for more than two such nodes.
    private func isOutOfReach(fewestUnplanned: Int, afterSteps steps: Int) -> Bool {
        start.task.workers.count > 50 && best.draft.unplanned.isEmpty && steps >= 30 && fewestUnplanned > 2
    }

    /// Improves the assignment of workers to waves by random changes (simulated annealing), and keeps the best result.
    @discardableResult
    private mutating func anneal(
        _ assignment: inout NodeToWaveAssignment,
        _ current: inout NodeToWaveAssignmentResult,
        limit: Int,
        until isEnough: (NodeToWaveAssignmentResult) -> Bool
    ) -> AnnealingEnd {
        let stepsAtStart = remainingSteps
        var fewestUnplanned = current.unplanned.count
        var idle = 0
        var cost = current.cost
        var lowest = cost
        while idle < limit, remainingSteps > 0, !isEnough(current), !bounds.areMet(by: best.draft) {
            if isOutOfReach(fewestUnplanned: fewestUnplanned, afterSteps: stepsAtStart - remainingSteps) {
                return .gaveUp
            }
            idle += 1
            var trial = assignment
            guard let first = trial.mutate(&generator) else { continue }
            let outcome = simulate(trial, from: first, of: current)
            fewestUnplanned = min(fewestUnplanned, outcome.unplanned.count)
            let temperature = 0.15 + 1.2 * Double(limit - idle) / Double(limit)
            let rise = outcome.cost - cost
            if rise > 0,
                generator.fraction() > (rise < 8 * temperature ? Self.acceptanceProbability(of: rise / temperature) : 0)
            {
                continue
            }
            assignment = trial
            assignment.waves = Self.drainedNodesByWave(outcome, trial)
            current = outcome
            cost = outcome.cost
            if cost < lowest {
                lowest = cost
                idle = 0
            }
            keepIfBest(outcome)
        }
        return .finished
    }

    /// The probability that simulated annealing accepts a worse result. The value approximates e to the power of -x.
    private static func acceptanceProbability(of x: Double) -> Double {
        let half = 1 + x / 16
        let square = half * half * half * half
        return 1 / (square * square * square * square)
    }

    /// The nodes that each wave really drained in the simulation. Nodes that fit into no wave are added to the last
    /// wave.
    private static func drainedNodesByWave(
        _ outcome: NodeToWaveAssignmentResult,
        _ trial: NodeToWaveAssignment
    ) -> [[Int]] {
        var waves = outcome.waves.map(\.nodes)
        while waves.count < trial.waves.count { waves.append([]) }
        if let last = waves.indices.last { waves[last] += outcome.unplanned }
        return waves
    }

    mutating func keepIfBest(_ outcome: NodeToWaveAssignmentResult) {
        let draft = draft(of: outcome)
        if draft.cost < best.draft.cost, isValid(draft) { best = (draft, outcome.end) }
    }

    /// Builds a complete candidate plan from the simulated worker waves in `outcome`, by adding the control-plane
    /// waves.
    func draft(of outcome: NodeToWaveAssignmentResult) -> PlanDraft {
        var draft = best.draft
        draft.waves = controlPlane + outcome.waves.filter { !$0.nodes.isEmpty }
        draft.unplanned = unplannedControlPlane + outcome.unplanned
        return draft
    }

    /// Simulates the waves from index `first` on. Earlier waves are copied from `current`.
    mutating func simulate(
        _ assignment: NodeToWaveAssignment,
        from first: Int,
        of current: NodeToWaveAssignmentResult?
    ) -> NodeToWaveAssignmentResult {
        remainingSteps -= 1
        let first = current == nil ? 0 : min(first, current?.starts.count ?? 0)
        var state = current.map { first < $0.starts.count ? $0.starts[first] : $0.end } ?? start
        for (wave, nodes) in assignment.waves.enumerated() {
            for node in nodes { state.drainPosition[node] = wave }
        }
        var outcome = NodeToWaveAssignmentResult(
            starts: current.map { Array($0.starts[..<first]) } ?? [],
            waves: current.map { Array($0.waves[..<first]) } ?? [],
            end: state,
            unplanned: []
        )
        let done = Set(outcome.waves.flatMap(\.nodes))
        var carried: [Int] = []
        for wave in assignment.waves[..<first] { carried += wave.filter { !done.contains($0) } }
        for wave in first..<assignment.waves.count {
            outcome.starts.append(state)
            let nodes = sortedSlowestFirst(carried + assignment.waves[wave], in: state)
            // The canary (the small first wave) need not have index 0, because earlier waves might be empty. So ask
            // `nextWave`.
            let (maxNodes, isCanary) = start.task.nextWave(after: outcome.waves)
            carried = fillWave(with: nodes, upTo: maxNodes, assignment.seeds[wave], &state)
            outcome.waves.append(state.completeWave(isControlPlane: false, isCanary: isCanary))
        }
        outcome.unplanned = carried
        outcome.end = state
        return outcome
    }

    /// Puts the nodes with the slowest drains first, because a wave takes as long as its slowest node.
    private func sortedSlowestFirst(_ nodes: [Int], in state: WaveSearchState) -> [Int] {
        if nodes.count < 2 { return nodes }
        let keyed = nodes.enumerated().map { (rounds: state.rounds(of: $1), place: $0, node: $1) }
        return keyed.sorted { ($1.rounds, $0.place) < ($0.rounds, $1.place) }.map(\.node)
    }

    /// Adds as many of the `nodes` as possible to the current wave, up to `maxNodes`.
    ///
    /// - Returns: The nodes that could not be added.
    private func fillWave(
        with nodes: [Int],
        upTo maxNodes: Int,
        _ seed: UInt64,
        _ state: inout WaveSearchState
    ) -> [Int] {
        let options = WaveSearchState.PlacementOptions(noise: seed == 0 ? 0 : 0.5, seed: seed)
        var refused: [Int] = []
        for node in nodes {
            if state.wave.nodes.count >= maxNodes || !state.mayJoin(node) || !state.join(node, options) {
                refused.append(node)
            }
        }
        return refused
    }
}
