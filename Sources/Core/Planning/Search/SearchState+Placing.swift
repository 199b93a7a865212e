extension SearchState {
    /// How a pod's new place is to be found.
    struct PlacementOptions {
        /// Only where it need not move again.
        var settledOnly = false
        /// Also where the pod costs its new node a further round later.
        var allowsExtraRounds = false
        /// Some chance in the order of pods and the choice of places; 0 is none.
        var noise = 0.0
        var seed: UInt64 = 0
    }

    /// What to undo: where a pod of the wave was, or -1.
    struct UndoEntry {
        var pod: Int
        var before: Int
    }

    /// How many candidate places are looked at for each pod in a big cluster.
    private static let maxCandidates = 16

    /// Finds places for all of `pods`, big ones first, and moves others of the wave aside where that helps.
    ///
    /// - Returns: the pod that found none, if any; then the state has to be rolled back.
    mutating func place(_ pods: [Int], _ options: PlacementOptions, log: inout [UndoEntry]) -> Int? {
        var remaining = sortedBySize(pods, options)
        while true {
            var deferred: [Int] = []
            for pod in remaining where !placePod(pod, options, &log) {
                // What it needs beside it may find its place later; who may wait for its node does so last of all.
                if relations.ruleSet(of: pod).needs.isEmpty, !mayWaitForNode(pod) { return pod }
                deferred.append(pod)
            }
            if deferred.isEmpty { return nil }
            if deferred.count == remaining.count,
                let first = deferred.firstIndex(where: { placeNearMatchingPods($0, options, &log) })
            {
                deferred.remove(at: first)
            } else if deferred.count == remaining.count {
                for pod in deferred where mayWaitForNode(pod) && mayReturn(pod) {
                    log.append(UndoEntry(pod: pod, before: -1))
                    assign(nodeOfPod[pod], pod: pod)
                }
                deferred.removeAll { target[$0] >= 0 }
                if deferred.isEmpty { return nil }
                if deferred.count == remaining.count { return deferred.first }
            }
            remaining = deferred
        }
    }

    /// A place that costs a further round later is better than none for as long as a node is out.
    private mutating func placePod(_ pod: Int, _ options: PlacementOptions, _ log: inout [UndoEntry]) -> Bool {
        let options =
            mayWaitForNode(pod)
            ? PlacementOptions(allowsExtraRounds: true, noise: options.noise, seed: options.seed) : options
        if let node = bestTarget(for: pod, options) {
            if !lastTarget.isEmpty, phase[node] == .settled {
                lastTarget[Int(indexed.equivalenceClass[pod])] = Int32(node)
            }
            log.append(UndoEntry(pod: pod, before: -1))
            assign(node, pod: pod)
            return true
        }
        return freeCapacity(for: pod, options, log: &log)
    }

    /// Finds a place near those that the pod needs and that leave its node after it.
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
            loose: false,
            relaxed: relaxed,
            origin: nodeOfPod[pod]
        )
        guard let node = bestTarget(for: pod, options, check) else { return false }
        log.append(UndoEntry(pod: pod, before: -1))
        assign(node, pod: pod)
        return true
    }

    mutating func rollBack(_ log: inout [UndoEntry], to mark: Int) {
        while log.count > mark, let entry = log.popLast() { undo(entry) }
    }

    /// - Parameter after: what to do between taking pods from their new places and bringing them back.
    mutating func rollBack(_ log: [UndoEntry], after: (inout SearchState) -> Void) {
        for entry in log.reversed() where target[entry.pod] >= 0 { unassign(entry.pod) }
        after(&self)
        for entry in log where entry.before >= 0 && target[entry.pod] < 0 { assign(entry.before, pod: entry.pod) }
    }

    private mutating func undo(_ entry: UndoEntry) {
        unassign(entry.pod)
        if entry.before >= 0 { assign(entry.before, pod: entry.pod) }
    }

    /// The best place that has room: settled nodes by tightest fit, else the one that leaves last.
    func bestTarget(for pod: Int, _ options: PlacementOptions) -> Int? {
        guard relations.hasNoRules(pod) else { return bestTargetWithRules(for: pod, options) }
        return bestTarget(for: pod, options, nil)
    }

    /// First where the pod keeps its spread even as things stand; then wherever the whole wave may turn out even.
    private func bestTargetWithRules(for pod: Int, _ options: PlacementOptions) -> Int? {
        let mayBeFirst = wave.rounds == 1
        let strict = InterPodRuleCheck(pod, relations, mayBeFirst: mayBeFirst, loose: false, relaxed: relaxed)
        if let node = bestTarget(for: pod, options, strict) { return node }
        if relations.ruleSet(of: pod).spreads.isEmpty || phase.count > 64 || mayWaitForNode(pod) { return nil }
        let loose = InterPodRuleCheck(pod, relations, mayBeFirst: mayBeFirst, loose: true, relaxed: relaxed)
        return bestTarget(for: pod, options, loose)
    }

    private func bestTarget(for pod: Int, _ options: PlacementOptions, _ check: InterPodRuleCheck?) -> Int? {
        if let node = cachedTarget(for: pod, options), check?.allows(node, relations) ?? true { return node }
        if let node = tightestFit(candidates(for: pod, in: settledCapacity, .settled, check), for: pod, options) {
            return node
        }
        if options.settledOnly { return nil }
        return drainedLast(candidates(for: pod, in: pendingCapacity, .pending, check), for: pod, options)
    }

    /// Where a pod like this one went last: the tightest fit then is an even tighter one now.
    private func cachedTarget(for pod: Int, _ options: PlacementOptions) -> Int? {
        if lastTarget.isEmpty || options.noise > 0 || !relaxed.isEmpty { return nil }
        let node = Int(lastTarget[Int(indexed.equivalenceClass[pod])])
        return node >= 0 && phase[node] == .settled && hasCapacity(node, for: pod) ? node : nil
    }

    private func candidates(
        for pod: Int,
        in index: FreeCapacityIndex,
        _ wanted: DrainPhase,
        _ check: InterPodRuleCheck?
    ) -> [Int] {
        let allowed = relaxed.contains(.node) ? relaxedTargets(for: pod) : indexed.nodeFilters.nodes(for: pod)
        var found: [Int] = []
        found.reserveCapacity(Self.maxCandidates)
        let (isRelaxed, isFew) = (!relaxed.isEmpty, allowed.count * 8 < phase.count)
        if !index.isUsed || isRelaxed || isFew {
            for node in allowed where phase[node] == wanted {
                guard hasCapacity(node, for: pod) else { continue }
                if let check, !check.allows(node, relations) { continue }
                found.append(node)
                if found.count == Self.maxCandidates { break }
            }
            return found
        }
        // The nodes before the last place of a pod like this one are mostly full.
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

    /// Every open node for a pod that may run nowhere but where it is.
    private func relaxedTargets(for pod: Int) -> [Int] {
        let allowed = indexed.nodeFilters.nodes(for: pod)
        let isPinned = allowed.allSatisfy { $0 == nodeOfPod[pod] }
        return isPinned ? indexed.isSchedulable.indices.filter { indexed.isSchedulable[$0] } : allowed
    }

    /// In steps: each side of `&&` and `||` is a closure, and one over `self` may copy the whole state.
    private func hasCapacity(_ node: Int, for pod: Int) -> Bool {
        if relaxed.contains(.capacity) { return true }
        guard free.covers(indexed.requests, pod, at: node) else { return false }
        return indexed.respectsReservations(pod, on: node, in: free)
    }

    private func tightestFit(_ nodes: [Int], for pod: Int, _ options: PlacementOptions) -> Int? {
        var best: (node: Int, waste: Double)?
        for node in nodes {
            var waste = 0.0
            for column in 0..<free.width {
                waste += Double(free[node, column] - indexed.requests[pod, column]) * indexed.scale[column]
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

    /// Sends another pod of this wave elsewhere so that `pod` fits.
    private mutating func freeCapacity(for pod: Int, _ options: PlacementOptions, log: inout [UndoEntry]) -> Bool {
        var tries = 0
        for node in indexed.nodeFilters.nodes(for: pod) where phase[node] == .settled || phase[node] == .pending {
            if incomingPods[node].isEmpty || options.settledOnly && phase[node] != .settled { continue }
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
                log.append(UndoEntry(pod: other, before: node))
                log.append(UndoEntry(pod: pod, before: -1))
                return true
            }
            unassign(pod)
        }
        assign(node, pod: other)
        return false
    }

    func isAllowed(_ pod: Int, on node: Int) -> Bool {
        if relations.hasNoRules(pod) { return true }
        // Who may wait for its node breaks no spread by that.
        let check = InterPodRuleCheck(
            pod,
            relations,
            mayBeFirst: wave.rounds == 1,
            loose: !mayWaitForNode(pod),
            relaxed: relaxed
        )
        return check.allows(node, relations)
    }

    private func sortedBySize(_ pods: [Int], _ options: PlacementOptions) -> [Int] {
        // A closure over `self` would copy the whole state for each comparison.
        let size = indexed.size
        if options.noise == 0 { return pods.sorted { (size[$1], $0) < (size[$0], $1) } }
        let keyed = pods.map { (pod: $0, size: size[$0] * (1 + options.noise * Self.jitter($0, -1, options.seed))) }
        return keyed.sorted { ($1.size, $0.pod) < ($0.size, $1.pod) }.map(\.pod)
    }

    /// From -1 up to 1, the same for the same arguments.
    private static func jitter(_ pod: Int, _ node: Int, _ seed: UInt64) -> Double {
        var generator = SeededGenerator(
            seed: seed ^ UInt64(pod + 1) &* 0x9E37_79B9 ^ UInt64(node + 2) &* 0x85EB_CA6B_C2B2
        )
        return 2 * generator.fraction() - 1
    }
}
