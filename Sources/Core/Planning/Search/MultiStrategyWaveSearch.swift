import PlanModel

/// Divides the nodes into waves. Tries many strategies, and keeps the best result.
struct MultiStrategyWaveSearch {
    let indexed: IndexedCluster
    let ledger: PDBOrDefaultBudgetTable
    /// The maximum number of strategies to try. Large clusters use fewer.
    var effort: Int
    /// How many batches of evictions fit into the drain timeout. A batch is as large as the PDBs allow, and ends when
    /// its replacement pods are Ready.
    var maxRounds: Int
    /// Checks a candidate plan. A candidate that fails does not replace the best candidate so far.
    var isValid: (PlanDraft) -> Bool

    /// Finds the best candidate plan. Leaving a pod Pending until its node is back is the last resort.
    ///
    /// - Parameter start: The initial placement of the pods. `start.task` names the nodes to drain.
    func best(from start: WaveSearchState) -> (draft: PlanDraft, end: WaveSearchState) {
        let found = searchUnmerged(from: start)
        var start = start
        start.podsWaitingForNode = found.end.podsWaitingForNode
        let ready = stateAfterControlPlane(found.draft, from: start)
        let merging = WaveMerger(draft: found.draft, start: ready, maxRounds: maxRounds)
        let merged = validated(merging.isWorthTrying ? merging.merged() : nil) ?? found
        return validated(withFullNodesFirst(merged, from: ready)) ?? merged
    }

    private func validated(
        _ found: (draft: PlanDraft, end: WaveSearchState)?
    ) -> (draft: PlanDraft, end: WaveSearchState)? {
        found.flatMap { isValid($0.draft) ? $0 : nil }
    }

    /// Moves heavily loaded nodes to earlier waves. With each wave, the real pod placement differs more from the plan.
    /// In a late wave, the pods of such a node might fit nowhere.
    private func withFullNodesFirst(
        _ found: (draft: PlanDraft, end: WaveSearchState),
        from ready: WaveSearchState
    ) -> (draft: PlanDraft, end: WaveSearchState) {
        let pods = ready.task.nodes.reduce(0) { $0 + ready.podsOnNode[$1].count }
        if pods > Self.largeClusterPods { return found }
        let bounds = PlanLowerBoundsCalculator(
            indexed: indexed,
            ledger: ledger,
            task: ready.task,
            podsWaitingForNode: ready.podsWaitingForNode
        )
        let steps = 500_000 / max(1, pods + 10 * ready.phase.count)
        var improvement = WaveOptimizer(found.draft, end: found.end, from: ready, bounds: bounds, remainingSteps: steps)
        improvement.bringForwardFullNodes()
        return improvement.best
    }

    /// Finds the best plan in which each wave drains as fast as its slowest node would alone. `WaveMerger` combines
    /// waves afterwards.
    private func searchUnmerged(from start: WaveSearchState) -> (draft: PlanDraft, end: WaveSearchState) {
        var start = start
        var found = search(from: start)
        for _ in 0..<Self.maxWaitingRetries where !found.draft.unplanned.isEmpty {
            var more: Set<Int> = []
            for node in found.draft.unplanned { more.formUnion(found.end.podsThatMustWait(for: node)) }
            if more.isSubset(of: start.podsWaitingForNode) { break }
            start.podsWaitingForNode.formUnion(more)
            found = search(from: start, like: found.draft)
        }
        return found.draft.unplanned.isEmpty || start.phase.count > 8 ? found : withAnyPodWaiting(found, from: start)
    }

    /// Searches again, and lets almost any evicted pod stay Pending until its own node is back. In a tiny cluster, this
    /// might be the only way to drain a node.
    private func withAnyPodWaiting(
        _ found: (draft: PlanDraft, end: WaveSearchState),
        from start: WaveSearchState
    ) -> (draft: PlanDraft, end: WaveSearchState) {
        var start = start
        for node in start.task.nodes {
            let pods = start.podsOnNode[node].filter {
                indexed.mayWaitForNode($0, for: node) && !indexed.isSingleReplica($0)
            }
            start.podsWaitingForNode.formUnion(pods)
        }
        let wider = search(from: start)
        return wider.draft.unplanned.count < found.draft.unplanned.count ? wider : found
    }

    /// How often a failed search is retried. Each retry lets more pods stay Pending.
    ///
    /// One retry is not enough. The control plane is planned first, and can hide problems with the workers.
    private static let maxWaitingRetries = 4

    /// Runs the search strategies. Returns the best plan, and the simulated cluster after its last wave.
    ///
    /// - Parameter known: A plan from an earlier search. In a large cluster, only that plan's strategy runs again.
    private func search(
        from start: WaveSearchState,
        like known: PlanDraft? = nil
    ) -> (draft: PlanDraft, end: WaveSearchState) {
        let bounds = PlanLowerBoundsCalculator(
            indexed: indexed,
            ledger: ledger,
            task: start.task,
            podsWaitingForNode: start.podsWaitingForNode
        )
        let pods = start.task.nodes.reduce(0) { $0 + start.podsOnNode[$1].count }
        let isBig = pods > Self.largeClusterPods
        var best: (draft: PlanDraft, end: WaveSearchState)?
        let all = SearchStrategy.all(pods: pods, nodes: start.phase.count, effort: effort)
        let styles = isBig ? known?.strategy.map { [$0] } ?? all : all
        var tries = 0
        for style in styles where tries <= Self.maxAttemptsPerNode * start.phase.count || !isBig {
            let enough = best.map { $0.draft.unplanned.isEmpty ? $0.draft.waves.count : Int.max } ?? Int.max
            // In a large cluster, an early end would save nothing: more strategies would use up the same attempts.
            let costToBeat = isBig ? nil : best?.draft.cost
            var search = WaveSearch(start: start, strategy: style, maxWaves: enough, costToBeat: costToBeat)
            let outcome = search.run()
            tries += search.tries - start.tries
            guard let (draft, end) = outcome else { continue }
            if best.map({ draft.cost < $0.draft.cost }) ?? true {
                guard isValid(draft) else { continue }
                best = (draft, end)
            }
            if isBig ? bounds.areNearlyMet(by: draft) : bounds.areMet(by: draft) { break }
        }
        var found = best ?? (PlanDraft(unplanned: start.task.nodes), start)
        if isBig || bounds.areMet(by: found.draft) || found.draft.areWorkersBlocked { return found }
        if start.task.workers.count > 1 { found = improved(found, from: start, bounds, pods: pods) }
        return found.draft.unplanned.isEmpty ? found : searchedExhaustively(found, from: start, pods: pods)
    }

    private static let largeClusterPods = 1_000
    /// Limits the search time: no new strategy starts after this many attempts per node. Otherwise every strategy would
    /// retry the nodes that cannot be drained.
    private static let maxAttemptsPerNode = 20

    private func searchedExhaustively(
        _ found: (draft: PlanDraft, end: WaveSearchState),
        from start: WaveSearchState,
        pods: Int
    ) -> (draft: PlanDraft, end: WaveSearchState) {
        if pods > 24 || start.task.nodes.count > 8 { return found }
        return validated(ExhaustiveSearch(start: start, best: found, remainingSteps: 4_000).best) ?? found
    }

    private func improved(
        _ found: (draft: PlanDraft, end: WaveSearchState),
        from start: WaveSearchState,
        _ bounds: PlanLowerBoundsCalculator,
        pods: Int
    ) -> (draft: PlanDraft, end: WaveSearchState) {
        let ready = stateAfterControlPlane(found.draft, from: start)
        let steps = min(8 * effort, 1_500_000 / (pods + 10 * start.phase.count))
        var improvement = WaveOptimizer(found.draft, end: found.end, from: ready, bounds: bounds, remainingSteps: steps)
        improvement.isValid = isValid
        improvement.run()
        return improvement.best
    }

    /// Simulates the control-plane waves of the candidate plan `draft`, and returns the state of the cluster after
    /// them.
    private func stateAfterControlPlane(_ draft: PlanDraft, from start: WaveSearchState) -> WaveSearchState {
        var ready = start
        for wave in draft.waves where wave.isControlPlane { ready.replay(wave) }
        return ready
    }
}
