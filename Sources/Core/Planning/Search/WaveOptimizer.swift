/// Improves a draft by many small changes of which waves its workers leave in: first fewer waves, then fewer evictions.
struct WaveOptimizer {
    let start: SearchState
    private let controlPlane: [DraftWave]
    private let leftOfControlPlane: [Int]
    private let bounds: PlanCostLowerBoundCalculator
    var generator = SeededGenerator(seed: 42)
    /// How many assignments are still carried out.
    var steps: Int
    var best: (draft: PlanDraft, end: SearchState)
    /// A better draft is kept only if it passes this check.
    var isSound: (PlanDraft) -> Bool = { _ in true }

    /// - Parameters:
    ///   - start: where the pods stand when the workers' turn comes.
    ///   - steps: how many assignments are carried out at most.
    init(
        _ draft: PlanDraft,
        end: SearchState,
        from start: SearchState,
        bounds: PlanCostLowerBoundCalculator,
        steps: Int
    ) {
        self.start = start
        self.bounds = bounds
        self.steps = steps
        controlPlane = draft.waves.filter(\.isControlPlane)
        let members = start.task.controlPlane
        leftOfControlPlane = draft.left.filter { members.contains($0) }
        best = (draft, end)
    }

    var currentAssignment: WaveAssignment {
        WaveAssignment(best.draft.waves, left: best.draft.left.filter { !leftOfControlPlane.contains($0) })
    }

    mutating func run() {
        let patience = 60 + 12 * start.task.workers.count
        if !best.draft.left.isEmpty || best.draft.crowding > 0 { relieve(2 * patience) }
        while best.draft.waves.count > bounds.bounds.waves, steps > 0 {
            if !shorten(within: min(steps, 3 * patience)) { break }
        }
        for _ in 0..<5 where steps > 0 && !bounds.areMet(by: best.draft) { settle(patience) }
    }

    /// Tries to find room for what is left, and to do without rounds that need not be, in one wave more.
    private mutating func relieve(_ limit: Int) {
        var assignment = currentAssignment
        if best.draft.left.isEmpty { assignment.lengthen() }
        var current = carryOut(assignment, from: 0, of: nil)
        anneal(&assignment, &current, limit: limit) { $0.left.isEmpty && $0.waves.allSatisfy { $0.crowding == 0 } }
    }

    /// Tries to do with one wave less.
    private mutating func shorten(within limit: Int) -> Bool {
        var assignment = currentAssignment
        if assignment.waves.count < 2 || !best.draft.left.isEmpty { return false }
        let sizes = assignment.waves.map(\.count)
        let smallest = sizes.indices.min { (sizes[$0], $0) < (sizes[$1], $1) } ?? 0
        assignment.dissolve(smallest, &generator)
        var current = carryOut(assignment, from: 0, of: nil)
        anneal(&assignment, &current, limit: limit) { $0.left.isEmpty }
        let before = best.draft.waves.count
        keep(current)
        return best.draft.waves.count < before
    }

    /// Tries to do with fewer rounds and evictions in as many waves.
    private mutating func settle(_ patience: Int) {
        var assignment = currentAssignment
        var current = carryOut(assignment, from: 0, of: nil)
        keep(current)
        anneal(&assignment, &current, limit: patience) { _ in false }
    }

    /// Changes the assignment, for the better mostly; every outcome that leaves no node is kept if it is the best.
    private mutating func anneal(
        _ assignment: inout WaveAssignment,
        _ current: inout WaveAssignmentResult,
        limit: Int,
        until isEnough: (WaveAssignmentResult) -> Bool
    ) {
        var idle = 0
        var cost = current.cost
        var least = cost
        while idle < limit, steps > 0, !isEnough(current), !bounds.areMet(by: best.draft) {
            idle += 1
            var trial = assignment
            guard let first = trial.change(&generator) else { continue }
            let outcome = carryOut(trial, from: first, of: current)
            let heat = 0.15 + 1.2 * Double(limit - idle) / Double(limit)
            let rise = outcome.cost - cost
            if rise > 0, generator.fraction() > (rise < 8 * heat ? Self.chance(of: rise / heat) : 0) { continue }
            assignment = trial
            assignment.waves = Self.assigned(outcome, trial)
            current = outcome
            cost = outcome.cost
            if cost < least {
                least = cost
                idle = 0
            }
            keep(outcome)
        }
    }

    /// About e to the power of -x.
    private static func chance(of x: Double) -> Double {
        let half = 1 + x / 16
        let square = half * half * half * half
        return 1 / (square * square * square * square)
    }

    /// What was carried out, and what is left at the end of the last wave.
    private static func assigned(_ outcome: WaveAssignmentResult, _ trial: WaveAssignment) -> [[Int]] {
        var waves = outcome.waves.map(\.nodes)
        while waves.count < trial.waves.count { waves.append([]) }
        if let last = waves.indices.last { waves[last] += outcome.left }
        return waves
    }

    mutating func keep(_ outcome: WaveAssignmentResult) {
        let draft = draft(of: outcome)
        if draft.cost < best.draft.cost, isSound(draft) { best = (draft, outcome.end) }
    }

    /// With the control plane's part.
    func draft(of outcome: WaveAssignmentResult) -> PlanDraft {
        var draft = best.draft
        draft.waves = controlPlane + outcome.waves.filter { !$0.nodes.isEmpty }
        draft.left = leftOfControlPlane + outcome.left
        return draft
    }

    /// - Parameter current: the outcome whose waves before `first` stand.
    mutating func carryOut(
        _ assignment: WaveAssignment,
        from first: Int,
        of current: WaveAssignmentResult?
    ) -> WaveAssignmentResult {
        steps -= 1
        let first = current == nil ? 0 : min(first, current?.starts.count ?? 0)
        var state = current.map { first < $0.starts.count ? $0.starts[first] : $0.end } ?? start
        for (wave, nodes) in assignment.waves.enumerated() {
            for node in nodes { state.lateness[node] = wave }
        }
        var outcome = WaveAssignmentResult(
            starts: current.map { Array($0.starts[..<first]) } ?? [],
            waves: current.map { Array($0.waves[..<first]) } ?? [],
            end: state,
            left: []
        )
        let done = Set(outcome.waves.flatMap(\.nodes))
        var carried: [Int] = []
        for wave in assignment.waves[..<first] { carried += wave.filter { !done.contains($0) } }
        for wave in first..<assignment.waves.count {
            outcome.starts.append(state)
            let nodes = order(carried + assignment.waves[wave], in: state)
            // A change may leave a wave empty, so its place in the assignment does not tell whether it is the canary.
            let (most, isCanary) = start.task.nextWave(after: outcome.waves)
            carried = build(nodes, upTo: most, assignment.seeds[wave], &state)
            outcome.waves.append(state.finish(isControlPlane: false, isCanary: isCanary))
        }
        outcome.left = carried
        outcome.end = state
        return outcome
    }

    /// The neediest nodes first: they decide how many rounds the wave has.
    private func order(_ nodes: [Int], in state: SearchState) -> [Int] {
        if nodes.count < 2 { return nodes }
        let keyed = nodes.enumerated().map { (rounds: state.rounds(of: $1), place: $0, node: $1) }
        return keyed.sorted { ($1.rounds, $0.place) < ($0.rounds, $1.place) }.map(\.node)
    }

    /// - Returns: the nodes that could not join.
    private func build(_ nodes: [Int], upTo most: Int, _ seed: UInt64, _ state: inout SearchState) -> [Int] {
        let options = SearchState.PlacementOptions(noise: seed == 0 ? 0 : 0.5, seed: seed)
        var refused: [Int] = []
        for node in nodes {
            if state.wave.nodes.count >= most || !state.mayJoin(node) || !state.join(node, options) {
                refused.append(node)
            }
        }
        return refused
    }
}
