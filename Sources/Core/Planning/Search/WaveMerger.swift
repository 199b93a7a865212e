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
        return smallest.count > 1 && mayMerge(smallest.prefix(2))
    }

    private func mayMerge(_ parts: some Collection<DraftWave>) -> Bool {
        parts.reduce(0) { $0 + $1.nodes.count } <= start.task.limits.maxOut
            && parts.reduce(0) { $0 + $1.rounds } <= maxRounds && !parts.contains(where: \.isCanary)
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
        var best: (wave: DraftWave, end: WaveSearchState)?
        for index in parts.indices {
            let together = (chosen + [index]).map { parts[$0] }
            if !chosen.isEmpty, !mayMerge(together) { continue }
            var trial = state
            if hasOriginalMoves, index == 0 {
                trial.replay(parts[0])
                best = (parts[0], trial)
                chosen.append(0)
            } else if let wave = trial.simulateMerged(together),
                !causesMoreDoubleMoves(wave, trial, beyond: best, parts[index])
            {
                best = (wave, trial)
                chosen.append(index)
            }
            // Stop at a canary wave (the small wave that is observed first). No later wave may be moved ahead of it.
            if parts[index].isCanary { break }
        }
        guard let best else { return nil }
        for index in chosen.reversed() { parts.remove(at: index) }
        state = best.end
        return best.wave
    }

    /// True if a merge makes more pods move twice. `wave` is the merged wave. Without the merge, `others` is drained
    /// first, and then `part`.
    private func causesMoreDoubleMoves(
        _ wave: DraftWave,
        _ end: WaveSearchState,
        beyond others: (wave: DraftWave, end: WaveSearchState)?,
        _ part: DraftWave
    ) -> Bool {
        guard let others else { return false }
        var after = others.end
        guard let alone = after.simulateMerged([part]) else { return false }
        return end.doubleMoves(wave) > after.doubleMoves(others.wave) + after.doubleMoves(alone)
    }
}

extension WaveSearchState {
    /// The number of the wave's pods that must move twice, because their target node is drained in a later wave.
    fileprivate func doubleMoves(_ wave: DraftWave) -> Int { wave.moves.count { phase[$0.to] == .pending } }

    /// Simulates one wave that has the nodes of all waves in `parts`. Nil if their pods do not fit together.
    fileprivate mutating func simulateMerged(_ parts: [DraftWave]) -> DraftWave? {
        wave.rounds = parts.reduce(0) { $0 + $1.rounds }
        for node in parts.flatMap(\.nodes) {
            guard mayJoin(node), join(node, PlacementOptions()) || join(node, PlacementOptions(allowsExtraRounds: true))
            else {
                return nil
            }
        }
        return completeWave(isControlPlane: false, isCanary: parts.contains(where: \.isCanary))
    }
}
