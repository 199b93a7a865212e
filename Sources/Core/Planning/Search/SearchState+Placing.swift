extension SearchState {
    /// How a pod's new place is to be found.
    struct PlacementOptions {
        /// Only where it need not move again.
        var settledOnly = false
        /// Also where the pod costs its new node a further round later.
        var mayCrowd = false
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
    private static let sample = 16

    /// Finds places for all of `pods`, big ones first, and moves others of the wave aside where that helps.
    ///
    /// - Returns: the pod that found none, if any; then the state has to be rolled back.
    mutating func place(_ pods: [Int], _ options: PlacementOptions, log: inout [UndoEntry]) -> Int? {
        var remaining = sortedBySize(pods, options)
        while true {
            var deferred: [Int] = []
            for pod in remaining where !settle(pod, options, &log) {
                // What it needs beside it may find its place later; who may wait for its node does so last of all.
                if relations.kind(of: pod).needs.isEmpty, !mayWaitForNode(pod) { return pod }
                deferred.append(pod)
            }
            if deferred.isEmpty { return nil }
            if deferred.count == remaining.count,
                let first = deferred.firstIndex(where: { settleNearFellows($0, options, &log) })
            {
                deferred.remove(at: first)
            } else if deferred.count == remaining.count {
                for pod in deferred where mayWaitForNode(pod) && mayReturn(pod) {
                    log.append(UndoEntry(pod: pod, before: -1))
                    occupy(at[pod], with: pod)
                }
                deferred.removeAll { target[$0] >= 0 }
                if deferred.isEmpty { return nil }
                if deferred.count == remaining.count { return deferred.first }
            }
            remaining = deferred
        }
    }

    /// A place that costs a further round later is better than none for as long as a node is out.
    private mutating func settle(_ pod: Int, _ options: PlacementOptions, _ log: inout [UndoEntry]) -> Bool {
        let options =
            mayWaitForNode(pod) ? PlacementOptions(mayCrowd: true, noise: options.noise, seed: options.seed) : options
        if let node = bestPlace(for: pod, options) {
            if !lastPlace.isEmpty, phase[node] == .settled {
                lastPlace[Int(indexed.equivalenceClass[pod])] = Int32(node)
            }
            log.append(UndoEntry(pod: pod, before: -1))
            occupy(node, with: pod)
            return true
        }
        return makeRoom(for: pod, options, log: &log)
    }

    /// Finds a place near those that the pod needs and that leave its node after it.
    private mutating func settleNearFellows(_ pod: Int, _ options: PlacementOptions, _ log: inout [UndoEntry]) -> Bool {
        guard leavesBeforeFellows(pod) else { return false }
        let check = InterPodRuleCheck(
            pod,
            relations,
            mayBeFirst: false,
            loose: false,
            relaxed: relaxed,
            origin: at[pod]
        )
        guard let node = bestPlace(for: pod, options, check) else { return false }
        log.append(UndoEntry(pod: pod, before: -1))
        occupy(node, with: pod)
        return true
    }

    mutating func rollBack(_ log: inout [UndoEntry], to mark: Int) {
        while log.count > mark, let entry = log.popLast() { undo(entry) }
    }

    /// - Parameter after: what to do between taking pods from their new places and bringing them back.
    mutating func rollBack(_ log: [UndoEntry], after: (inout SearchState) -> Void) {
        for entry in log.reversed() where target[entry.pod] >= 0 { vacate(entry.pod) }
        after(&self)
        for entry in log where entry.before >= 0 && target[entry.pod] < 0 { occupy(entry.before, with: entry.pod) }
    }

    private mutating func undo(_ entry: UndoEntry) {
        vacate(entry.pod)
        if entry.before >= 0 { occupy(entry.before, with: entry.pod) }
    }

    /// The best place that has room: settled nodes by tightest fit, else the one that leaves last.
    func bestPlace(for pod: Int, _ options: PlacementOptions) -> Int? {
        guard relations.isOrdinary(pod) else { return bestRelatedPlace(for: pod, options) }
        return bestPlace(for: pod, options, nil)
    }

    /// First where the pod keeps its spread even as things stand; then wherever the whole wave may turn out even.
    private func bestRelatedPlace(for pod: Int, _ options: PlacementOptions) -> Int? {
        let mayBeFirst = wave.rounds == 1
        let strict = InterPodRuleCheck(pod, relations, mayBeFirst: mayBeFirst, loose: false, relaxed: relaxed)
        if let node = bestPlace(for: pod, options, strict) { return node }
        if relations.kind(of: pod).spreads.isEmpty || phase.count > 64 || mayWaitForNode(pod) { return nil }
        let loose = InterPodRuleCheck(pod, relations, mayBeFirst: mayBeFirst, loose: true, relaxed: relaxed)
        return bestPlace(for: pod, options, loose)
    }

    private func bestPlace(for pod: Int, _ options: PlacementOptions, _ check: InterPodRuleCheck?) -> Int? {
        if let node = knownPlace(for: pod, options), check?.allows(node, relations) ?? true { return node }
        if let node = tightest(candidates(for: pod, in: settledRoom, .settled, check), for: pod, options) {
            return node
        }
        if options.settledOnly { return nil }
        return latest(candidates(for: pod, in: waitingRoom, .waiting, check), for: pod, options)
    }

    /// Where a pod like this one went last: the tightest fit then is an even tighter one now.
    private func knownPlace(for pod: Int, _ options: PlacementOptions) -> Int? {
        if lastPlace.isEmpty || options.noise > 0 || !relaxed.isEmpty { return nil }
        let node = Int(lastPlace[Int(indexed.equivalenceClass[pod])])
        return node >= 0 && phase[node] == .settled && hasRoom(node, for: pod) ? node : nil
    }

    private func candidates(
        for pod: Int,
        in room: FreeCapacityIndex,
        _ wanted: DrainPhase,
        _ check: InterPodRuleCheck?
    ) -> [Int] {
        let allowed = relaxed.contains(.node) ? anyPlaces(for: pod) : indexed.places.nodes(for: pod)
        var found: [Int] = []
        found.reserveCapacity(Self.sample)
        let (isRelaxed, isFew) = (!relaxed.isEmpty, allowed.count * 8 < phase.count)
        if !room.isUsed || isRelaxed || isFew {
            for node in allowed where phase[node] == wanted {
                guard hasRoom(node, for: pod) else { continue }
                if let check, !check.allows(node, relations) { continue }
                found.append(node)
                if found.count == Self.sample { break }
            }
            return found
        }
        // The nodes before the last place of a pod like this one are mostly full.
        let isKnown = wanted == .settled && !lastPlace.isEmpty
        let last = isKnown ? max(0, Int(lastPlace[Int(indexed.equivalenceClass[pod])])) : 0
        let wish = room.wish(indexed.requests, pod)
        for (from, to) in [(last, phase.count), (0, last)] {
            var start = from
            while found.count < Self.sample, let node = room.first(from: start, having: wish), node < to {
                start = node + 1
                guard indexed.places.admits(pod, on: node), indexed.leavesReserve(pod, on: node, in: free) else {
                    continue
                }
                if let check, !check.allows(node, relations) { continue }
                found.append(node)
            }
        }
        return found
    }

    /// Every open node for a pod that may run nowhere but where it is.
    private func anyPlaces(for pod: Int) -> [Int] {
        let allowed = indexed.places.nodes(for: pod)
        let isPinned = allowed.allSatisfy { $0 == at[pod] }
        return isPinned ? indexed.isOpen.indices.filter { indexed.isOpen[$0] } : allowed
    }

    /// In steps: each side of `&&` and `||` is a closure, and one over `self` may copy the whole state.
    private func hasRoom(_ node: Int, for pod: Int) -> Bool {
        if relaxed.contains(.room) { return true }
        guard free.covers(indexed.requests, pod, at: node) else { return false }
        return indexed.leavesReserve(pod, on: node, in: free)
    }

    private func tightest(_ nodes: [Int], for pod: Int, _ options: PlacementOptions) -> Int? {
        var best: (node: Int, waste: Double)?
        for node in nodes {
            var waste = 0.0
            for column in 0..<free.width {
                waste += Double(free[node, column] - indexed.requests[pod, column]) * indexed.scale[column]
            }
            if options.noise > 0 { waste *= 1 + options.noise * Self.chance(pod, node, options.seed) }
            if best == nil || waste < best?.waste ?? 0 { best = (node, waste) }
        }
        return best?.node
    }

    private func latest(_ nodes: [Int], for pod: Int, _ options: PlacementOptions) -> Int? {
        var best: Int?
        for node in nodes {
            if let best, (lateness[node], node) <= (lateness[best], best) { continue }
            if !options.mayCrowd, wouldCrowd(node, with: pod) { continue }
            best = node
        }
        return best
    }

    private func wouldCrowd(_ node: Int, with pod: Int) -> Bool {
        let (ledger, needs, others) = (ledger, demand[node], landed[node])
        var crowds = false
        ledger.forEachLimit(of: pod) { limit in
            var evictions = 1
            for need in needs where need.limit == limit { evictions += need.evictions }
            for other in others { ledger.forEachLimit(of: other) { if $0 == limit { evictions += 1 } } }
            if evictions > ledger.allowed[limit], !ledger.nodewise.contains(limit) { crowds = true }
        }
        return crowds
    }

    /// Sends another pod of this wave elsewhere so that `pod` fits.
    private mutating func makeRoom(for pod: Int, _ options: PlacementOptions, log: inout [UndoEntry]) -> Bool {
        var tries = 0
        for node in indexed.places.nodes(for: pod) where phase[node] == .settled || phase[node] == .waiting {
            if landed[node].isEmpty || options.settledOnly && phase[node] != .settled { continue }
            if phase[node] == .waiting, !options.mayCrowd, wouldCrowd(node, with: pod) { continue }
            for other in landed[node] {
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
        vacate(other)
        if hasRoom(node, for: pod), isAllowed(pod, on: node) {
            occupy(node, with: pod)
            if let place = bestPlace(for: other, options) {
                occupy(place, with: other)
                log.append(UndoEntry(pod: other, before: node))
                log.append(UndoEntry(pod: pod, before: -1))
                return true
            }
            vacate(pod)
        }
        occupy(node, with: other)
        return false
    }

    func isAllowed(_ pod: Int, on node: Int) -> Bool {
        if relations.isOrdinary(pod) { return true }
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
        let keyed = pods.map { (pod: $0, size: size[$0] * (1 + options.noise * Self.chance($0, -1, options.seed))) }
        return keyed.sorted { ($1.size, $0.pod) < ($0.size, $1.pod) }.map(\.pod)
    }

    /// From -1 up to 1, the same for the same arguments.
    private static func chance(_ pod: Int, _ node: Int, _ seed: UInt64) -> Double {
        var generator = SeededGenerator(
            seed: seed ^ UInt64(pod + 1) &* 0x9E37_79B9 ^ UInt64(node + 2) &* 0x85EB_CA6B_C2B2
        )
        return 2 * generator.fraction() - 1
    }
}
