import PlanModel

extension WaveSearchState {
    /// Some rules can be checked only for the wave as a whole. This method checks them: topology spread, pod affinity,
    /// and the rules for waiting pods. A waiting pod stays Pending until its own node is back.
    func passesWholeWaveChecks(with joining: [Int]) -> Bool {
        if !podsWaitingForNode.isEmpty, !budgetsAllowWaiting(among: wave.pods + joining) { return false }
        if indexed.hasAcceptedPendingPods, !allowsOtherEvictions(wave.pods + joining) { return false }
        if !podsWaitingForNode.isEmpty || indexed.hasAcceptedPendingPods,
            !keepsCapacityForReturns(of: wave.pods + joining)
        {
            return false
        }
        if !wave.needsWholeWaveCheck { return true }
        if !podsWaitingForNode.isEmpty || indexed.hasAcceptedPendingPods,
            !satisfiesRules(onReturnOf: wave.pods + joining)
        {
            return false
        }
        if indexed.relations.hasSharedVolumes, !ignoredRules.contains(.rounds),
            !sharedVolumesCanMove(wave.pods + joining)
        {
            return false
        }
        if !ignoredRules.contains(.spread) {
            let counts = podsWaitingForNode.isEmpty ? relations : countsBeforeLastEvictions(of: wave.pods + joining)
            for pod in joining where !satisfiesSpread(pod, counts) { return false }
            for pod in wave.pods where !satisfiesSpread(pod, counts) { return false }
        }
        if !indexed.relations.hasAffinity || ignoredRules.contains(.affinity) { return true }
        return satisfiesAffinity(wave.pods + joining)
    }

    /// Whether the disruption limits allow evicting all pods that share a `ReadWriteOnce` volume at once. That is
    /// needed, because the volume stays attached to the old node while any of the pods runs there.
    private func sharedVolumesCanMove(_ pods: [Int]) -> Bool {
        var sharing: [Int: [Int: Int]] = [:]
        for pod in pods where target[pod] != nodeOfPod[pod] {
            for counter in relations.ruleSet(of: pod).sharedVolumeCounters {
                ledger.forEachLimit(of: pod) { sharing[counter, default: [:]][$0, default: 0] += 1 }
            }
        }
        return sharing.values.joined().allSatisfy { limit, pods in
            pods <= max(1, ledger.allowed[limit]) || ledger.perNodeLimits.contains(limit)
        }
    }

    /// Returns the pod counts for inter-pod rules near the end of the wave. Some pods are evicted last, and are still
    /// counted on their old nodes.
    private func countsBeforeLastEvictions(of pods: [Int]) -> MatchingPodsPerTopologyDomain {
        var counts = relations
        for pod in pods
        where target[pod] == nodeOfPod[pod] && podsWaitingForNode.contains(pod) && isLastEviction(pod, among: pods) {
            counts.countLastEviction(pod, on: nodeOfPod[pod])
        }
        return counts
    }

    func satisfiesSpread(_ pod: Int) -> Bool { satisfiesSpread(pod, relations) }

    @inline(__always)
    private func satisfiesSpread(_ pod: Int, _ counts: MatchingPodsPerTopologyDomain) -> Bool {
        if counts.hasNoRules(pod) { return true }
        let node = target[pod]
        if node < 0 { return true }
        if phase[node] == .out { return true }
        return counts.satisfiesSpread(pod, on: node)
    }

    /// Whether the pods can start in some order in which each one's affinity is satisfied.
    func satisfiesAffinity(_ pods: [Int]) -> Bool {
        let open = pods.filter { pod in
            let node = target[pod]
            return node >= 0 && phase[node] != .out && !relations.ruleSet(of: pod).affinityCounters.isEmpty
        }
        if open.isEmpty { return true }
        var trial = relations
        for pod in open { trial.countForAffinity(pod, on: target[pod], by: -1) }
        for kept in keptDomains(by: open) { trial.addAlwaysRunningPod(to: kept.tally, at: kept.place) }
        return trial.canStartInSomeOrder(open.map { ($0, target[$0]) }, mayBeFirst: wave.rounds == 1)
    }

    /// Some pods stay Pending until their own node is back. This assumes that all drained nodes are back, and checks
    /// those pods' affinity and topology spread.
    private func satisfiesRules(onReturnOf pods: [Int]) -> Bool {
        let waiting = pods.filter { target[$0] == nodeOfPod[$0] }
        if !waiting.contains(where: relations.needsWholeWaveCheck) { return true }
        var countsAfterReturn = relations
        for node in phase.indices where phase[node] == .out {
            countsAfterReturn.countNode(node, remaining: indexed.initial.nodeBoundPods[node], by: 1)
        }
        for pod in waiting {
            countsAfterReturn.countWaitingPod(pod, on: nodeOfPod[pod], by: -1)
            countsAfterReturn.countPod(pod, on: nodeOfPod[pod], by: 1)
        }
        return countsAfterReturn.rulesAgainstReturn(of: waiting.map { ($0, nodeOfPod[$0]) }).subtracting(ignoredRules)
            .isEmpty
            && (ignoredRules.contains(.affinity) || !blocksReturn(of: waiting, countsAfterReturn))
    }

    /// True if a Pending pod might be unable to return to its own node. Its affinity might need another Pending pod,
    /// and that pod might start elsewhere.
    private func blocksReturn(of waiting: [Int], _ countsAfterReturn: MatchingPodsPerTopologyDomain) -> Bool {
        let seeking = waiting.filter { !relations.ruleSet(of: $0).affinityCounters.isEmpty }
        if seeking.isEmpty { return false }
        return waiting.contains { pod in
            if relations.ruleSet(of: pod).satisfiedAffinityCounters.isEmpty { return false }
            let others = seeking.filter { $0 != pod }.map { ($0, nodeOfPod[$0]) }
            let check = InterPodRuleCheck(pod, relations, mayBeFirst: true, defersSpread: false, relaxed: ignoredRules)
            return feasibleNodes(for: pod).contains { node in
                guard check.allows(node, relations) else { return false }
                var counts = countsAfterReturn
                counts.countPod(pod, on: nodeOfPod[pod], by: -1)
                counts.countPod(pod, on: node, by: 1)
                return counts.rulesAgainstReturn(of: others).contains(.affinity)
            }
        }
    }
}

extension MatchingPodsPerTopologyDomain {
    /// True if these pods can start in an order that satisfies all their affinities.
    ///
    /// - Parameter mayBeFirst: True lets a pod with affinity to itself start alone. The scheduler allows this while no
    ///   matching pod exists.
    func canStartInSomeOrder(_ pods: [(pod: Int, node: Int)], mayBeFirst: Bool) -> Bool {
        var (counts, open) = (self, pods)
        while !open.isEmpty {
            let before = open.count
            open.removeAll { pod, node in
                guard counts.satisfiesAffinity(pod, on: node) else { return false }
                counts.countForAffinity(pod, on: node, by: 1)
                return true
            }
            if open.count < before { continue }
            guard mayBeFirst, let first = open.firstIndex(where: { counts.mayBeFirst($0.pod, on: $0.node) }) else {
                return false
            }
            let next = open.remove(at: first)
            counts.countForAffinity(next.pod, on: next.node, by: 1)
        }
        return true
    }

    /// Returns the scheduling rules that would keep these pods from restarting on their own nodes. Assumes that all of
    /// them are down together.
    ///
    /// The caller must first add these pods to the pod counts.
    func rulesAgainstReturn(of pods: [(pod: Int, node: Int)]) -> SchedulingRuleOptionSet {
        var rules: SchedulingRuleOptionSet = []
        if !pods.allSatisfy({ satisfiesSpread($0.pod, on: $0.node) }) { rules.insert(.spread) }
        let seeking = pods.filter { !ruleSet(of: $0.pod).affinityCounters.isEmpty }
        if seeking.isEmpty { return rules }
        var counts = self
        for (pod, node) in seeking { counts.countForAffinity(pod, on: node, by: -1) }
        if !counts.canStartInSomeOrder(seeking, mayBeFirst: true) { rules.insert(.affinity) }
        return rules
    }

    /// Whether the pod satisfies the `maxSkew` of all its topology spread constraints on `node`. Before the call, the
    /// pod counts must already include the pod on that node.
    func satisfiesSpread(_ pod: Int, on node: Int) -> Bool {
        if hasNoRules(pod) { return true }
        for spread in ruleSet(of: pod).spreads {
            let count = Int(count(spread.counter, at: node))
            if count > spread.maxSkew, count - Int(minCount(spread)) > spread.maxSkew { return false }
        }
        return true
    }

    func satisfiesAffinity(_ pod: Int, on node: Int) -> Bool {
        ruleSet(of: pod).affinityCounters.allSatisfy { count($0, at: node) > 0 }
    }

    /// Whether the scheduler lets the pod start although its affinity is unmet. It does so if no pod matches the
    /// affinity terms yet, and the pod matches its own terms.
    func mayBeFirst(_ pod: Int) -> Bool {
        let kind = ruleSet(of: pod)
        return kind.matchesOwnAffinity && kind.affinityCounters.allSatisfy { totals[$0] == 0 }
    }

    func mayBeFirst(_ pod: Int, on node: Int) -> Bool {
        mayBeFirst(pod) && ruleSet(of: pod).affinityCounters.allSatisfy { hasDomain($0, node) }
    }
}
