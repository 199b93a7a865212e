import PlanModel

/// Merges waves that are separate only because of a PDB. The pods are still evicted in batches, but the nodes are
/// maintained in parallel. Each merge saves the time of one node maintenance.
struct WaveMerger {
    let draft: PlanDraft
    /// The simulated cluster after the control-plane waves, and before the first worker wave.
    let start: WaveSearchState
    /// How many batches of evictions fit into the drain timeout. A batch is as large as the PDBs allow, and ends when
    /// its replacement pods are Ready.
    let maxRounds: Int

    /// True if the two smallest worker waves are small enough to be merged.
    var isWorthTrying: Bool {
        let smallest = draft.waves.filter { !$0.isControlPlane && !$0.isCanary }.sorted {
            $0.nodes.count < $1.nodes.count
        }
        if smallest.count < 2 { return false }
        let (first, second) = (smallest[0], smallest[1])
        return mayMerge(nodes: first.nodes.count + second.nodes.count, rounds: first.rounds + second.rounds)
    }

    private func mayMerge(nodes: Int, rounds: Int) -> Bool { nodes <= start.task.limits.maxOut && rounds <= maxRounds }

    /// Returns the same plan in fewer waves. Nil if merging exceeds one of these limits:
    /// - Eviction batches may grow by 5%.
    /// - Evictions may grow by 1%, or by one for each saved wave. The higher number applies.
    func merged() -> (draft: PlanDraft, end: WaveSearchState)? {
        let found = [true, false].compactMap { merged(keepsOriginalMoves: $0) }
        return found.min { $0.draft.cost < $1.draft.cost }
    }

    /// Merges worker waves. Nil if that saves no wave, or costs too many evictions.
    ///
    /// - Parameter keepsOriginalMoves: If true, the waves before the first merge keep their pod moves.
    private func merged(keepsOriginalMoves: Bool) -> (draft: PlanDraft, end: WaveSearchState)? {
        var result = draft
        result.waves = draft.waves.filter(\.isControlPlane)
        var parts = draft.waves.filter { !$0.isControlPlane }
        var state = start
        for (position, part) in parts.enumerated() {
            for node in part.nodes { state.drainPosition[node] = position }
        }
        var hasOriginalMoves = keepsOriginalMoves
        while !parts.isEmpty {
            let nodes = parts[0].nodes
            guard let wave = nextWave(&parts, &state, hasOriginalMoves) else { return nil }
            result.waves.append(wave)
            hasOriginalMoves = hasOriginalMoves && wave.nodes == nodes
        }
        guard result.waves.count < draft.waves.count, result.waitingPodCount <= draft.waitingPodCount,
            result.rounds <= draft.rounds + draft.rounds / 20,
            result.evictions <= draft.evictions + max(draft.evictions / 100, draft.waves.count - result.waves.count)
        else { return nil }
        return (result, state)
    }

    /// Builds the next wave from the remaining waves in `parts`. Starts with the first one that fits in the cluster,
    /// and merges later ones into it. Nil if none fits.
    ///
    /// - Parameter hasOriginalMoves: True if all earlier waves are unchanged from the original plan.
    private func nextWave(
        _ parts: inout [DraftWave],
        _ state: inout WaveSearchState,
        _ hasOriginalMoves: Bool
    ) -> DraftWave? {
        var chosen: [Int] = []
        var best: MergedWave?
        var (nodes, rounds) = (0, 0)
        for index in parts.indices {
            let part = parts[index]
            if best != nil, part.isCanary || !mayMerge(nodes: nodes + part.nodes.count, rounds: rounds + part.rounds) {
                continue
            }
            let trial =
                hasOriginalMoves && index == 0
                ? MergedWave(replaying: part, in: state) : MergedWave(adding: part, to: best, in: state)
            if let trial, !(best.map { trial.hasMoreDoubleMoves(than: $0, andThen: part) } ?? false) {
                best = trial
                chosen.append(index)
                (nodes, rounds) = (nodes + part.nodes.count, rounds + part.rounds)
            }
            // Stop at a canary wave (the small wave that is observed first). No later wave may be moved ahead of it.
            if part.isCanary { break }
        }
        guard let best else { return nil }
        for index in chosen.reversed() { parts.remove(at: index) }
        let (wave, end) = best.completed()
        state = end
        return wave
    }
}

/// One or more waves of the original plan that are drained together. The wave is still open, so that one more part can
/// join it without a new simulation of the others.
private struct MergedWave {
    private let parts: [DraftWave]
    private var state: WaveSearchState
    /// True if this is one wave with its original pod moves.
    private let isOriginal: Bool

    init(replaying part: DraftWave, in start: WaveSearchState) {
        (parts, state, isOriginal) = ([part], start, true)
        state.begin(replaying: part)
    }

    /// Nil if the pods of all parts do not fit together.
    init?(adding part: DraftWave, to earlier: MergedWave?, in start: WaveSearchState) {
        parts = (earlier?.parts ?? []) + [part]
        isOriginal = false
        // A wave with one batch of evictions has looser rules for pod affinity, so its moves might not hold with more.
        let base = earlier.flatMap { $0.isOriginal || $0.state.wave.rounds == 1 ? nil : $0.state }
        state = base ?? start
        state.wave.rounds = max(state.wave.rounds, parts.reduce(0) { $0 + $1.rounds })
        for node in base == nil ? parts.flatMap(\.nodes) : part.nodes {
            guard state.mayJoin(node) else { return nil }
            if state.join(node, WaveSearchState.PlacementOptions()) { continue }
            guard state.join(node, WaveSearchState.PlacementOptions(allowsExtraRounds: true)) else { return nil }
        }
    }

    /// Returns the merged wave, and the simulated state of the cluster when that wave has ended.
    func completed() -> (wave: DraftWave, end: WaveSearchState) {
        var end = state
        let wave = end.completeWave(isControlPlane: false, isCanary: parts.contains(where: \.isCanary))
        return (isOriginal ? parts[0] : wave, end)
    }

    /// True if this wave makes more pods move twice than draining `others` first, and then `part`.
    func hasMoreDoubleMoves(than others: MergedWave, andThen part: DraftWave) -> Bool {
        if state.wave.pods.allSatisfy({ state.phase[state.target[$0]] == .settled }) { return false }
        let first = others.completed()
        guard let second = MergedWave(adding: part, to: nil, in: first.end)?.completed() else { return false }
        let merged = completed()
        return merged.end.doubleMoves(merged.wave) > second.end.doubleMoves(first.wave)
            + second.end.doubleMoves(second.wave)
    }
}

extension WaveSearchState {
    /// The number of the wave's pods that must move twice, because their target node is drained in a later wave.
    fileprivate func doubleMoves(_ wave: DraftWave) -> Int { wave.moves.count { phase[$0.to] == .pending } }
}
