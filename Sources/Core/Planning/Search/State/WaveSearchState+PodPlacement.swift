extension WaveSearchState {
    /// Options for choosing a pod's target node.
    struct PlacementOptions {
        /// If true, a pod may move only to nodes that the plan does not drain later.
        var forbidsSecondMove = false
        /// If true, a pod may move to a node whose own drain then needs more batches of evictions.
        var allowsExtraRounds = false
        /// The amount of randomness in the order of pods and the choice of nodes. 0 means none.
        var noise = 0.0
        var seed: UInt64 = 0
    }

    /// An entry of the undo log for pod placements. `previousTarget` is -1 if the pod had no target node.
    struct UndoEntry {
        var pod: Int
        var previousTarget: Int
    }

    /// The number of candidate nodes that are compared for each pod.
    private static let maxCandidates = 16

    /// Finds a target node for each of the `pods`, largest pod first. May give other pods of the wave new target nodes
    /// to make room.
    ///
    /// - Returns: A pod that could not be placed, or nil on success. After a failure, the caller must undo the
    ///   placements in `log`.
    mutating func place(_ pods: [Int], _ options: PlacementOptions, log: inout [UndoEntry]) -> Int? {
        var remaining = sortedBySize(pods, options)
        while true {
            var deferred: [Int] = []
            for pod in remaining where !placePod(pod, options, &log) {
                // The pod fits nowhere yet. A pod with pod affinity gets another try. So does a pod that may wait for
                // its own node.
                if relations.ruleSet(of: pod).affinityCounters.isEmpty, !mayWaitForNode(pod) { return pod }
                deferred.append(pod)
            }
            if deferred.isEmpty { return nil }
            if deferred.count == remaining.count,
                let first = deferred.firstIndex(where: { placeNearMatchingPods($0, options, &log) })
            {
                deferred.remove(at: first)
            } else if deferred.count == remaining.count {
                for pod in deferred where mayWaitForNode(pod) && mayReturn(pod) {
                    log.append(UndoEntry(pod: pod, previousTarget: -1))
                    assign(nodeOfPod[pod], pod: pod)
                }
                deferred.removeAll { target[$0] >= 0 }
                if deferred.isEmpty { return nil }
                if deferred.count == remaining.count { return deferred.first }
            }
            remaining = deferred
        }
    }

    /// Finds a target node for one pod. Only as a last resort, the pod stays Pending until its own node is uncordoned.
    private mutating func placePod(_ pod: Int, _ options: PlacementOptions, _ log: inout [UndoEntry]) -> Bool {
        let options =
            mayWaitForNode(pod)
            ? PlacementOptions(allowsExtraRounds: true, noise: options.noise, seed: options.seed) : options
        if let node = bestTarget(for: pod, options) {
            if !lastTarget.isEmpty, phase[node] == .settled {
                lastTarget[Int(indexed.equivalenceClass[pod])] = Int32(node)
            }
            log.append(UndoEntry(pod: pod, previousTarget: -1))
            assign(node, pod: pod)
            return true
        }
        return freeCapacity(for: pod, options, log: &log)
    }

    /// The pod has an affinity to pods that are evicted after it. They still run in their old topology domain, so the
    /// pod can move there.
    private mutating func placeNearMatchingPods(
        _ pod: Int,
        _ options: PlacementOptions,
        _ log: inout [UndoEntry]
    ) -> Bool {
        guard leavesBeforeMatchingPods(pod) else { return false }
        let check = InterPodRuleCheck(
            pod,
            relations,
            mayBeFirst: false,
            defersSpread: false,
            relaxed: ignoredRules,
            origin: nodeOfPod[pod]
        )
        guard let node = bestTarget(for: pod, options, check) else { return false }
        log.append(UndoEntry(pod: pod, previousTarget: -1))
        assign(node, pod: pod)
        return true
    }

    mutating func rollBack(_ log: inout [UndoEntry], to mark: Int) {
        while log.count > mark, let entry = log.popLast() { undo(entry) }
    }

    /// Undoes the pod placements in `log`. First removes the pods from their new target nodes. Then calls `after`.
    /// Finally restores their previous target nodes.
    mutating func rollBack(_ log: [UndoEntry], after: (inout WaveSearchState) -> Void) {
        for entry in log.reversed() where target[entry.pod] >= 0 { unassign(entry.pod) }
        after(&self)
        for entry in log where entry.previousTarget >= 0 && target[entry.pod] < 0 {
            assign(entry.previousTarget, pod: entry.pod)
        }
    }

    private mutating func undo(_ entry: UndoEntry) {
        unassign(entry.pod)
        if entry.previousTarget >= 0 { assign(entry.previousTarget, pod: entry.pod) }
    }

    /// Returns the best node with room for the pod. The first choice is the fullest node that needs no further drain.
    /// The second choice is the node that is drained last.
    func bestTarget(for pod: Int, _ options: PlacementOptions) -> Int? {
        guard relations.hasNoRules(pod) else { return bestTargetWithRules(for: pod, options) }
        return bestTarget(for: pod, options, nil)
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
        if relations.ruleSet(of: pod).spreads.isEmpty || phase.count > 64 || mayWaitForNode(pod) { return nil }
        let loose = InterPodRuleCheck(pod, relations, mayBeFirst: mayBeFirst, defersSpread: true, relaxed: ignoredRules)
        return bestTarget(for: pod, options, loose)
    }

    private func bestTarget(for pod: Int, _ options: PlacementOptions, _ check: InterPodRuleCheck?) -> Int? {
        if let node = cachedTarget(for: pod, options), check?.allows(node, relations) ?? true { return node }
        if let node = tightestFit(candidates(for: pod, in: settledCapacity, .settled, check), for: pod, options) {
            return node
        }
        if options.forbidsSecondMove { return nil }
        return drainedLast(candidates(for: pod, in: pendingCapacity, .pending, check), for: pod, options)
    }

    /// Returns the target node of the last identical pod, if `pod` fits there too.
    ///
    /// No new search is needed: the fullest node wins, and that node has only become fuller.
    private func cachedTarget(for pod: Int, _ options: PlacementOptions) -> Int? {
        if lastTarget.isEmpty || options.noise > 0 || !ignoredRules.isEmpty { return nil }
        let node = Int(lastTarget[Int(indexed.equivalenceClass[pod])])
        return node >= 0 && phase[node] == .settled && hasCapacity(node, for: pod) ? node : nil
    }

    private func candidates(
        for pod: Int,
        in index: FreeCapacityIndex,
        _ wanted: DrainPhase,
        _ check: InterPodRuleCheck?
    ) -> [Int] {
        let allowed =
            ignoredRules.contains(.nodeRequirements) ? relaxedTargets(for: pod) : indexed.nodeFilters.nodes(for: pod)
        var found: [Int] = []
        found.reserveCapacity(Self.maxCandidates)
        let (isRelaxed, isFew) = (!ignoredRules.isEmpty, allowed.count * 8 < phase.count)
        if !index.isUsed || isRelaxed || isFew {
            for node in allowed where phase[node] == wanted {
                guard hasCapacity(node, for: pod) else { continue }
                if let check, !check.allows(node, relations) { continue }
                found.append(node)
                if found.count == Self.maxCandidates { break }
            }
            return found
        }
        // Start the scan where the last pod with the same requirements was placed. Earlier nodes are mostly full.
        let isKnown = wanted == .settled && !lastTarget.isEmpty
        let last = isKnown ? max(0, Int(lastTarget[Int(indexed.equivalenceClass[pod])])) : 0
        let query = index.query(indexed.requests, pod)
        for (from, to) in [(last, phase.count), (0, last)] {
            var start = from
            while found.count < Self.maxCandidates, let node = index.first(from: start, having: query), node < to {
                start = node + 1
                guard indexed.nodeFilters.admits(pod, on: node), indexed.respectsReservations(pod, on: node, in: free)
                else {
                    continue
                }
                if let check, !check.allows(node, relations) { continue }
                found.append(node)
            }
        }
        return found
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
    private func hasCapacity(_ node: Int, for pod: Int) -> Bool {
        if ignoredRules.contains(.capacity) { return true }
        guard free.covers(indexed.requests, pod, at: node) else { return false }
        return indexed.respectsReservations(pod, on: node, in: free)
    }

    private func tightestFit(_ nodes: [Int], for pod: Int, _ options: PlacementOptions) -> Int? {
        var best: (node: Int, waste: Double)?
        for node in nodes {
            var waste = 0.0
            for column in 0..<free.width {
                waste += Double(free[node, column] - indexed.requests[pod, column]) * indexed.resourceWeights[column]
            }
            if options.noise > 0 { waste *= 1 + options.noise * Self.jitter(pod, node, options.seed) }
            if best == nil || waste < best?.waste ?? 0 { best = (node, waste) }
        }
        return best?.node
    }

    private func drainedLast(_ nodes: [Int], for pod: Int, _ options: PlacementOptions) -> Int? {
        var best: Int?
        for node in nodes {
            if let best, (drainPosition[node], node) <= (drainPosition[best], best) { continue }
            if !options.allowsExtraRounds, wouldAddRound(node, with: pod) { continue }
            best = node
        }
        return best
    }

    private func wouldAddRound(_ node: Int, with pod: Int) -> Bool {
        let (ledger, needs, others) = (ledger, limitUsage[node], incomingPods[node])
        var addsRound = false
        ledger.forEachLimit(of: pod) { limit in
            var evictions = 1
            for need in needs where need.limit == limit { evictions += need.evictions }
            for other in others { ledger.forEachLimit(of: other) { if $0 == limit { evictions += 1 } } }
            if evictions > ledger.allowed[limit], !ledger.perNodeLimits.contains(limit) { addsRound = true }
        }
        return addsRound
    }

    /// Moves another pod of this wave to a different node so that `pod` fits.
    private mutating func freeCapacity(for pod: Int, _ options: PlacementOptions, log: inout [UndoEntry]) -> Bool {
        var tries = 0
        for node in indexed.nodeFilters.nodes(for: pod) where phase[node] == .settled || phase[node] == .pending {
            if incomingPods[node].isEmpty || options.forbidsSecondMove && phase[node] != .settled { continue }
            if phase[node] == .pending, !options.allowsExtraRounds, wouldAddRound(node, with: pod) { continue }
            for other in incomingPods[node] {
                tries += 1
                if tries > 64 { return false }
                if swap(pod, for: other, on: node, options, &log) { return true }
            }
        }
        return false
    }

    private mutating func swap(
        _ pod: Int,
        for other: Int,
        on node: Int,
        _ options: PlacementOptions,
        _ log: inout [UndoEntry]
    ) -> Bool {
        unassign(other)
        if hasCapacity(node, for: pod), isAllowed(pod, on: node) {
            assign(node, pod: pod)
            if let otherNode = bestTarget(for: other, options) {
                assign(otherNode, pod: other)
                log.append(UndoEntry(pod: other, previousTarget: node))
                log.append(UndoEntry(pod: pod, previousTarget: -1))
                return true
            }
            unassign(pod)
        }
        assign(node, pod: other)
        return false
    }

    func isAllowed(_ pod: Int, on node: Int) -> Bool {
        if relations.hasNoRules(pod) { return true }
        // Topology spread is normally checked at the end of the wave. Check it now if the pod may stay Pending until
        // its node is back.
        let check = InterPodRuleCheck(
            pod,
            relations,
            mayBeFirst: wave.rounds == 1,
            defersSpread: !mayWaitForNode(pod),
            relaxed: ignoredRules
        )
        return check.allows(node, relations)
    }

    private func sortedBySize(_ pods: [Int], _ options: PlacementOptions) -> [Int] {
        // Read the sizes into a local constant. A closure that captures `self` would copy the whole search state for
        // each comparison.
        let size = indexed.size
        if options.noise == 0 { return pods.sorted { (size[$1], $0) < (size[$0], $1) } }
        let keyed = pods.map { (pod: $0, size: size[$0] * (1 + options.noise * Self.jitter($0, -1, options.seed))) }
        return keyed.sorted { ($1.size, $0.pod) < ($0.size, $1.pod) }.map(\.pod)
    }

    /// A deterministic pseudo-random number from -1 to 1.
    private static func jitter(_ pod: Int, _ node: Int, _ seed: UInt64) -> Double {
        var generator = SeededRandomGenerator(
            seed: seed ^ UInt64(pod + 1) &* 0x9E37_79B9 ^ UInt64(node + 2) &* 0x85EB_CA6B_C2B2
        )
        return 2 * generator.fraction() - 1
    }
}
