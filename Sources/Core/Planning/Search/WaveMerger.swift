/// Lets waves that a budget alone has kept apart leave together: their pods still go one after another, but their nodes
/// are serviced at the same time.
///
/// A merged wave has the rounds of its parts, so it saves the time of a service.
struct WaveMerger {
    let draft: PlanDraft
    /// Where the pods stand when the workers' turn comes.
    let start: SearchState
    /// As many rounds as a drain has time for.
    let maxRounds: Int

    /// Whether any two waves are few enough nodes to be out together.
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

    /// The same nodes in fewer waves; nil where that costs more than one round in twenty, or more evictions than one in a hundred
    /// and than the waves that it saves.
    func merged() -> (draft: PlanDraft, end: SearchState)? {
        let found = [true, false].compactMap { merged(asDrafted: $0) }
        return found.min { $0.draft.cost < $1.draft.cost }
    }

    /// - Parameter asDrafted: whether the waves before the first merged one leave just as drafted, so that the later ones find the pods
    ///   where they count on them.
    private func merged(asDrafted: Bool) -> (draft: PlanDraft, end: SearchState)? {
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

    /// The first part that can leave, with all those after it that can leave at the same time; nil where none can.
    ///
    /// - Parameter isAsDrafted: all pods are where the first part expects them, so that it can leave as it was drafted.
    private func nextWave(
        _ parts: inout [DraftWave],
        _ state: inout SearchState,
        _ isAsDrafted: Bool
    ) -> DraftWave? {
        var chosen: [Int] = []
        var best: (wave: DraftWave, end: SearchState)?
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
            // Nobody goes before the canary.
            if parts[index].isCanary { break }
        }
        guard let best else { return nil }
        for index in chosen.reversed() { parts.remove(at: index) }
        state = best.end
        return best.wave
    }

    /// Whether more pods land where they have to move again than if the last part left by itself, after the others.
    private func costsMoves(
        _ wave: DraftWave,
        _ end: SearchState,
        beyond others: (wave: DraftWave, end: SearchState)?,
        _ part: DraftWave
    ) -> Bool {
        guard let others else { return false }
        var after = others.end
        guard let alone = after.simulateMerged([part]) else { return false }
        return end.doubleMoves(wave) > after.doubleMoves(others.wave) + after.doubleMoves(alone)
    }
}

extension SearchState {
    /// How many pods of a wave land on nodes that leave later.
    fileprivate func doubleMoves(_ wave: DraftWave) -> Int { wave.moves.count { phase[$0.to] == .pending } }

    /// One wave of the nodes of several; nil where they find no room together.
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
