/// Searches the waves of one pass over nodes: many ways are tried, the best is kept.
struct MultiStrategyWaveSearch {
    let indexed: IndexedCluster
    let ledger: DisruptionBudgetLedger
    /// How many ways to search are tried at most; fewer where the cluster is big.
    var effort: Int
    /// As many rounds as a drain has time for.
    var maxRounds: Int
    /// A draft that fails this check does not replace the one before it.
    var isValid: (PlanDraft) -> Bool

    /// Pods wait for their own node only where it could not leave otherwise.
    ///
    /// - Parameter start: where the pods stand; its task names the nodes.
    func best(from start: SearchState) -> (draft: PlanDraft, end: SearchState) {
        let found = searchUnmerged(from: start)
        var start = start
        start.podsWaitingForNode = found.end.podsWaitingForNode
        let ready = stateAfterControlPlane(found.draft, from: start)
        let merging = WaveMerger(draft: found.draft, start: ready, maxRounds: maxRounds)
        let merged = validated(merging.isWorthTrying ? merging.merged() : nil) ?? found
        return validated(withFullNodesFirst(merged, from: ready)) ?? merged
    }

    private func validated(_ found: (draft: PlanDraft, end: SearchState)?) -> (draft: PlanDraft, end: SearchState)? {
        found.flatMap { isValid($0.draft) ? $0 : nil }
    }

    /// A full cluster may not stay as planned: whatever is hard to move goes first.
    private func withFullNodesFirst(
        _ found: (draft: PlanDraft, end: SearchState),
        from ready: SearchState
    ) -> (draft: PlanDraft, end: SearchState) {
        let pods = ready.task.nodes.reduce(0) { $0 + ready.podsOnNode[$1].count }
        if pods > Self.largeClusterPods { return found }
        let bounds = PlanCostLowerBoundCalculator(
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

    /// The best waves that have no more rounds than their neediest nodes need.
    private func searchUnmerged(from start: SearchState) -> (draft: PlanDraft, end: SearchState) {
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

    /// Lets any pod wait, for clusters so small that nodes may only have one way to leave.
    private func withAnyPodWaiting(
        _ found: (draft: PlanDraft, end: SearchState),
        from start: SearchState
    ) -> (draft: PlanDraft, end: SearchState) {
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

    /// How often it is tried to let more pods wait; the control plane's come before those of its workers.
    private static let maxWaitingRetries = 4

    /// - Parameter known: what is known from fewer pods that wait; a big cluster is searched once more the same way only.
    private func search(from start: SearchState, like known: PlanDraft? = nil) -> (draft: PlanDraft, end: SearchState) {
        let bounds = PlanCostLowerBoundCalculator(
            indexed: indexed,
            ledger: ledger,
            task: start.task,
            podsWaitingForNode: start.podsWaitingForNode
        )
        let pods = start.task.nodes.reduce(0) { $0 + start.podsOnNode[$1].count }
        let isBig = pods > Self.largeClusterPods
        var best: (draft: PlanDraft, end: SearchState)?
        let all = SearchStrategy.all(pods: pods, nodes: start.phase.count, effort: effort)
        let styles = isBig ? known?.strategy.map { [$0] } ?? all : all
        var tries = 0
        for style in styles where tries <= Self.triesPerNode * start.phase.count || !isBig {
            let enough = best.map { $0.draft.unplanned.isEmpty ? $0.draft.waves.count : Int.max } ?? Int.max
            var search = WaveSearch(start: start, strategy: style, maxWaves: enough)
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
        if isBig || bounds.areMet(by: found.draft) || found.draft.workersWait { return found }
        if start.task.workers.count > 1 { found = improved(found, from: start, bounds, pods: pods) }
        return found.draft.unplanned.isEmpty ? found : searchedExhaustively(found, from: start, pods: pods)
    }

    private static let largeClusterPods = 1_000
    /// Where most nodes cannot leave, each way to search tries them again and again.
    private static let triesPerNode = 20

    private func searchedExhaustively(
        _ found: (draft: PlanDraft, end: SearchState),
        from start: SearchState,
        pods: Int
    ) -> (draft: PlanDraft, end: SearchState) {
        if pods > 24 || start.task.nodes.count > 8 { return found }
        return validated(ExhaustiveSearch(start: start, best: found, remainingSteps: 4_000).best) ?? found
    }

    private func improved(
        _ found: (draft: PlanDraft, end: SearchState),
        from start: SearchState,
        _ bounds: PlanCostLowerBoundCalculator,
        pods: Int
    ) -> (draft: PlanDraft, end: SearchState) {
        let ready = stateAfterControlPlane(found.draft, from: start)
        let steps = min(8 * effort, 1_500_000 / (pods + 10 * start.phase.count))
        var improvement = WaveOptimizer(found.draft, end: found.end, from: ready, bounds: bounds, remainingSteps: steps)
        improvement.isValid = isValid
        improvement.run()
        return improvement.best
    }

    /// Where the pods stand once the control plane has been serviced as drafted.
    private func stateAfterControlPlane(_ draft: PlanDraft, from start: SearchState) -> SearchState {
        var ready = start
        for wave in draft.waves where wave.isControlPlane { ready.replay(wave) }
        return ready
    }
}
