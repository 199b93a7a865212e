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
        return first.nodes.count + second.nodes.count <= start.task.limits.maxOut
            && first.rounds + second.rounds <= maxRounds
    }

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
            let most = start.task.nextWave(after: result.waves).most
            guard let wave = nextWave(&parts, upTo: most, &state, hasOriginalMoves) else { return nil }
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
        upTo most: Int,
        _ state: inout WaveSearchState,
        _ hasOriginalMoves: Bool
    ) -> DraftWave? {
        var chosen: [Int] = []
        var best: MergedWave?
        var (nodes, rounds) = (0, 0)
        for index in parts.indices {
            let part = parts[index]
            if best != nil, part.isCanary || nodes + part.nodes.count > most || rounds + part.rounds > maxRounds {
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
