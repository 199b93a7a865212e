import PlanModel

/// Plans one worker before the control plane, so that a bad patch shows where it cannot take the API down.
struct FirstWorkerSearch {
    let search: MultiStrategyWaveSearch

    private static let maxCandidates = 40

    /// Nil if no worker can be drained on the cluster as it is.
    func best(from start: WaveSearchState) -> (draft: PlanDraft, end: WaveSearchState)? {
        guard case (let wave, var state)? = firstWave(from: start) else { return nil }
        var rest = start.task
        rest.workers.removeAll(where: wave.nodes.contains)
        rest.primaryNodes.subtract(wave.nodes)
        rest.canary = rest.canary.flatMap {
            CanaryPolicy.remainingNodes(of: $0, completed: 1, maxOut: rest.limits.maxOut)
        }
        rest.startsWithWorker = false
        state.begin(rest)

        func complete(_ draft: PlanDraft) -> PlanDraft {
            var draft = draft
            draft.waves.insert(wave, at: 0)
            return draft
        }
        var restSearch = search
        restSearch.isValid = { search.isValid(complete($0)) }
        let found = MixedWaveSearch(search: restSearch).best(from: state)
        return (complete(found.draft), found.end)
    }

    /// The pods of the first worker usually move twice, so it is the emptiest one. A pod waits only as the last resort.
    private func firstWave(from start: WaveSearchState) -> (DraftWave, WaveSearchState)? {
        let task = start.task
        func cost(_ node: Int) -> (Int, Int, Int) {
            (task.primaryNodes.contains(node) ? 1 : 0, start.podsOnNode[node].count, node)
        }
        let candidates = task.workers.sorted { cost($0) < cost($1) }.prefix(Self.maxCandidates)
        for letsPodsWait in [false, true] {
            for node in candidates {
                var state = start
                let waiting = letsPodsWait ? state.podsThatMustWait(for: node) : []
                state.podsWaitingForNode.formUnion(waiting)
                guard state.join(node, WaveSearchState.PlacementOptions(allowsExtraRounds: true)) else { continue }
                let wave = state.completeWave(isControlPlane: false, isCanary: task.canary != nil)
                return (wave, state)
            }
        }
        return nil
    }
}
