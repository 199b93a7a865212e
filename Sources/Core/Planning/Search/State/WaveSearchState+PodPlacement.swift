import PlanModel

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
    static func jitter(_ pod: Int, _ node: Int, _ seed: UInt64) -> Double {
        var generator = SeededRandomGenerator(
            seed: seed ^ UInt64(pod + 1) &* 0x9E37_79B9 ^ UInt64(node + 2) &* 0x85EB_CA6B_C2B2
        )
        return 2 * generator.fraction() - 1
    }
}
