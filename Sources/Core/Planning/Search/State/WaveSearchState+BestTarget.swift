import PlanModel

/// Chooses the target node of one pod. The search spends most of its time here, so the loops over nodes allocate no
/// memory.
extension WaveSearchState {
    /// The number of candidate nodes that are compared for each pod.
    private static var maxCandidates: Int { 16 }

    /// Returns the best node with room for the pod. The first choice is the fullest node that needs no further drain.
    /// The second choice is the node that is drained last.
    func bestTarget(for pod: Int, _ options: PlacementOptions) -> Int? {
        guard relations.hasNoRules(pod) else { return bestTargetWithRules(for: pod, options) }
        return bestTarget(for: pod, options, InterPodRuleCheck())
    }

    /// Finds the best node for a pod with inter-pod rules. First it tries nodes that satisfy the topology spread now.
    /// Then it tries others, because later moves in the wave might fix the spread.
    private func bestTargetWithRules(for pod: Int, _ options: PlacementOptions) -> Int? {
        let mayBeFirst = wave.rounds == 1
        let strict = InterPodRuleCheck(
            pod,
            relations,
            mayBeFirst: mayBeFirst,
            defersSpread: false,
            relaxed: ignoredRules
        )
        if let node = bestTarget(for: pod, options, strict) { return node }
        if phase.count > 64 || relations.ruleSet(of: pod).spreads.isEmpty || mayWaitForNode(pod) { return nil }
        let loose = InterPodRuleCheck(pod, relations, mayBeFirst: mayBeFirst, defersSpread: true, relaxed: ignoredRules)
        return bestTarget(for: pod, options, loose)
    }

    func bestTarget(for pod: Int, _ options: PlacementOptions, _ check: InterPodRuleCheck) -> Int? {
        if let node = cachedTarget(for: pod, options), check.allows(node, relations) { return node }
        if let node = fullestSettledNode(for: pod, options, check) { return node }
        return options.forbidsSecondMove ? nil : nodeDrainedLast(for: pod, options, check)
    }

    /// Returns the target node of the last identical pod, if `pod` fits there too.
    ///
    /// No new search is needed: the fullest node wins, and that node has only become fuller.
    private func cachedTarget(for pod: Int, _ options: PlacementOptions) -> Int? {
        if lastTarget.isEmpty || options.noise > 0 || !ignoredRules.isEmpty { return nil }
        let node = Int(lastTarget[Int(indexed.equivalenceClass[pod])])
        guard node >= 0, phase[node] == .settled, hasCapacity(node, for: pod) else { return nil }
        return node
    }

    private func fullestSettledNode(for pod: Int, _ options: PlacementOptions, _ check: InterPodRuleCheck) -> Int? {
        let (free, requests, weights) = (free, indexed.requests, indexed.resourceWeights)
        var (best, leastWaste) = (-1, Double.infinity)
        forEachCandidate(for: pod, in: settledCapacity, .settled, check) { node in
            var waste = 0.0
            for column in 0..<free.width {
                waste += Double(free[node, column] - requests[pod, column]) * weights[column]
            }
            if options.noise > 0 { waste *= 1 + options.noise * Self.jitter(pod, node, options.seed) }
            if waste < leastWaste { (best, leastWaste) = (node, waste) }
        }
        return best < 0 ? nil : best
    }

    private func nodeDrainedLast(for pod: Int, _ options: PlacementOptions, _ check: InterPodRuleCheck) -> Int? {
        var best: Int?
        forEachCandidate(for: pod, in: pendingCapacity, .pending, check) { node in
            if let best, (drainPosition[node], node) <= (drainPosition[best], best) { return }
            if !options.allowsExtraRounds, wouldAddRound(node, with: pod) { return }
            best = node
        }
        return best
    }

    /// Calls `body` with the first nodes in the `wanted` phase that can take the pod.
    @inline(__always)
    private func forEachCandidate(
        for pod: Int,
        in index: FreeCapacityIndex,
        _ wanted: DrainPhase,
        _ check: InterPodRuleCheck,
        _ body: (Int) -> Void
    ) {
        let allowed =
            ignoredRules.contains(.nodeRequirements) ? relaxedTargets(for: pod) : indexed.nodeFilters.nodes(for: pod)
        let (phase, free, requests, relations) = (phase, free, indexed.requests, relations)
        let hasReservations = !indexed.initial.nominatedPods.isEmpty
        var found = 0
        let (isRelaxed, isFew) = (!ignoredRules.isEmpty, allowed.count * 8 < phase.count)
        if !index.isUsed || isRelaxed || isFew {
            let needsCapacity = !ignoredRules.contains(.capacity)
            for node in allowed where phase[node] == wanted {
                if needsCapacity, !free.covers(requests, pod, at: node) { continue }
                guard check.allows(node, relations) else { continue }
                if needsCapacity, hasReservations, !indexed.respectsReservations(pod, on: node, in: free) { continue }
                body(node)
                found += 1
                if found == Self.maxCandidates { return }
            }
            return
        }
        // Start the scan where the last pod with the same requirements was placed. Earlier nodes are mostly full.
        let last = wanted == .settled ? max(0, Int(lastTarget[Int(indexed.equivalenceClass[pod])])) : 0
        let query = index.query(requests, pod)
        var (start, end) = (last, phase.count)
        while found < Self.maxCandidates {
            guard let node = index.first(from: start, having: query), node < end else {
                if end == last || last == 0 { return }
                (start, end) = (0, last)
                continue
            }
            start = node + 1
            guard indexed.nodeFilters.admits(pod, on: node), check.allows(node, relations) else { continue }
            if hasReservations, !indexed.respectsReservations(pod, on: node, in: free) { continue }
            body(node)
            found += 1
        }
    }

    /// Returns the nodes to try for the pod. A pod that is pinned to its node gets all schedulable nodes. This shows
    /// whether the pin is what blocks the drain.
    private func relaxedTargets(for pod: Int) -> [Int] {
        let allowed = indexed.nodeFilters.nodes(for: pod)
        let isPinned = allowed.allSatisfy { $0 == nodeOfPod[pod] }
        return isPinned ? indexed.isSchedulable.indices.filter { indexed.isSchedulable[$0] } : allowed
    }

    /// Whether the node has enough free capacity for the pod. For speed, the code avoids `&&` and `||`: their
    /// autoclosures capture `self`, which might copy the whole search state.
    func hasCapacity(_ node: Int, for pod: Int) -> Bool {
        if ignoredRules.contains(.capacity) { return true }
        guard free.covers(indexed.requests, pod, at: node) else { return false }
        return indexed.respectsReservations(pod, on: node, in: free)
    }

    /// Whether a later drain of the node would need a second batch of evictions, if the pod moved there.
    func wouldAddRound(_ node: Int, with pod: Int) -> Bool {
        var addsRound = false
        ledger.forEachLimit(of: pod) { limit in
            var evictions = 1
            for need in limitUsage[node] where need.limit == limit { evictions += need.evictions }
            for other in incomingPods[node] { ledger.forEachLimit(of: other) { if $0 == limit { evictions += 1 } } }
            if evictions > ledger.allowed[limit], !ledger.perNodeLimits.contains(limit) { addsRound = true }
        }
        return addsRound
    }
}
