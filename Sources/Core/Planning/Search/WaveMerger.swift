/// Merges waves that are separate only because of a PDB. In a merged wave, the pods are still evicted one after
/// another, but the nodes are maintained at the same time.
///
/// The evictions of a merged wave take as long as those of the original waves together. But each merge saves the time
/// of one node maintenance.
struct WaveMerger {
    let draft: PlanDraft
    /// The simulated cluster after the control-plane waves, and before the first worker wave.
    let start: WaveSearchState
    /// The maximum number of rounds of evictions that fit into the drain timeout. In one round, as many pods are
    /// evicted as the PDBs allow, and their replacements become Ready.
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

    /// A candidate plan with the same nodes in fewer waves. Nil if merging costs too much. The eviction rounds may grow
    /// by at most 5%. The evictions may grow by 1%, or by one for each saved wave if that is more.
    func merged() -> (draft: PlanDraft, end: WaveSearchState)? {
        let found = [true, false].compactMap { merged(asDrafted: $0) }
        return found.min { $0.draft.cost < $1.draft.cost }
    }

    /// Merges worker waves where possible, and returns the shorter candidate plan. Nil if merging saves no wave, or
    /// adds too many evictions or eviction rounds.
    ///
    /// - Parameter asDrafted: If true, the waves before the first merge keep their original pod moves. The following
    ///   waves then find the pods on the same nodes as in the original plan.
    private func merged(asDrafted: Bool) -> (draft: PlanDraft, end: WaveSearchState)? {
        var result = draft
        result.waves = draft.waves.filter(\.isControlPlane)
        var parts = draft.waves.filter { !$0.isControlPlane }
        var state = start
        for (position, part) in parts.enumerated() {
            for node in part.nodes { state.drainPosition[node] = position }
        }
        var isAsDrafted = asDrafted
        while !parts.isEmpty {
            let nodes = parts[0].nodes
            guard let wave = nextWave(&parts, &state, isAsDrafted) else { return nil }
            result.waves.append(wave)
            isAsDrafted = isAsDrafted && wave.nodes == nodes
        }
        guard result.waves.count < draft.waves.count, result.waitingPodCount <= draft.waitingPodCount,
            result.rounds <= draft.rounds + draft.rounds / 20,
            result.evictions <= draft.evictions + max(draft.evictions / 100, draft.waves.count - result.waves.count)
        else { return nil }
        return (result, state)
    }

    /// Builds the next merged wave. `parts` lists the original waves that are not yet used. Takes the first of them
    /// whose pods fit, and adds all later waves that can join it. Nil if no wave has room for its pods.
    ///
    /// - Parameter isAsDrafted: True if no pod has moved differently from the original plan so far. The pod moves of
    ///   the first wave in `parts` can then be reused.
    private func nextWave(
        _ parts: inout [DraftWave],
        _ state: inout WaveSearchState,
        _ isAsDrafted: Bool
    ) -> DraftWave? {
        var chosen: [Int] = []
        var best: (wave: DraftWave, end: WaveSearchState)?
        for index in parts.indices {
            let together = (chosen + [index]).map { parts[$0] }
            if !chosen.isEmpty, !mayMerge(together) { continue }
            var trial = state
            if isAsDrafted, index == 0 {
                trial.replay(parts[0])
                best = (parts[0], trial)
                chosen.append(0)
            } else if let wave = trial.simulateMerged(together), !costsMoves(wave, trial, beyond: best, parts[index]) {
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

    /// Whether merging two waves makes more pods move twice than draining the waves separately. The parameter `part` is
    /// the wave to add. Without the merge, it is drained after the wave in the parameter `others`.
    private func costsMoves(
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
        return finish(isControlPlane: false, isCanary: parts.contains(where: \.isCanary))
    }
}
