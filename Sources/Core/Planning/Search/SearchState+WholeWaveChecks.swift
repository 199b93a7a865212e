extension SearchState {
    /// Whether the rules hold that only the end of the wave can answer: spreads, pods that others need, and those that
    /// are away as long as their node.
    func passesWholeWaveChecks(with joining: [Int]) -> Bool {
        if !podsWaitingForNode.isEmpty, !budgetsAllowWaiting(among: wave.pods + joining) { return false }
        if indexed.hasWaivedWaits, !allowsOtherEvictions(wave.pods + joining) { return false }
        if !podsWaitingForNode.isEmpty || indexed.hasWaivedWaits, !keepsCapacityForReturns(of: wave.pods + joining) {
            return false
        }
        if !wave.needsWholeWaveCheck { return true }
        if !podsWaitingForNode.isEmpty || indexed.hasWaivedWaits, !satisfiesRules(onReturnOf: wave.pods + joining) {
            return false
        }
        let judged = (wave.pods + joining).filter(relations.needsWholeWaveCheck)
        if !relaxed.contains(.rounds), !sharedVolumesCanMove(judged) { return false }
        if !relaxed.contains(.spread) {
            let counts = countsBeforeLast(of: wave.pods + joining)
            for pod in judged where !satisfiesSpread(pod, counts) { return false }
        }
        return relaxed.contains(.affinity) || satisfiesAffinity(judged)
    }

    /// Whether the budgets let pods that share a volume for one node go all at once: it stays attached there as long as one
    /// of them is left behind.
    private func sharedVolumesCanMove(_ pods: [Int]) -> Bool {
        var sharing: [Int: [Int: Int]] = [:]
        for pod in pods where target[pod] != nodeOfPod[pod] {
            for counter in relations.ruleSet(of: pod).sharedVolumes {
                ledger.forEachLimit(of: pod) { sharing[counter, default: [:]][$0, default: 0] += 1 }
            }
        }
        return sharing.values.joined().allSatisfy { limit, pods in
            pods <= max(1, ledger.allowed[limit]) || ledger.perNodeLimits.contains(limit)
        }
    }

    /// The counts while pods that go last still stand on their nodes.
    private func countsBeforeLast(of pods: [Int]) -> InterPodRuleCounts {
        var counts = relations
        if podsWaitingForNode.isEmpty { return counts }
        for pod in pods
        where target[pod] == nodeOfPod[pod] && podsWaitingForNode.contains(pod) && isLastEviction(pod, among: pods) {
            counts.countLastEviction(pod, on: nodeOfPod[pod])
        }
        return counts
    }

    func satisfiesSpread(_ pod: Int) -> Bool { satisfiesSpread(pod, relations) }

    private func satisfiesSpread(_ pod: Int, _ counts: InterPodRuleCounts) -> Bool {
        let node = target[pod]
        if node < 0 || phase[node] == .out { return true }
        return counts.satisfiesSpread(pod, on: node)
    }

    /// Whether the pods can come in an order in which each finds beside it what it needs.
    func satisfiesAffinity(_ pods: [Int]) -> Bool {
        let open = pods.filter { pod in
            let node = target[pod]
            return node >= 0 && phase[node] != .out && !relations.ruleSet(of: pod).needs.isEmpty
        }
        if open.isEmpty { return true }
        var trial = relations
        for pod in open { trial.countForAffinity(pod, on: target[pod], by: -1) }
        for kept in keptDomains(by: open) { trial.keepOne(of: kept.tally, at: kept.place) }
        return trial.canStartInSomeOrder(open.map { ($0, target[$0]) }, mayBeFirst: wave.rounds == 1)
    }

    /// Whether the pods that wait for their nodes find there what they need beside them, once all of these are back.
    private func satisfiesRules(onReturnOf pods: [Int]) -> Bool {
        let waiting = pods.filter { target[$0] == nodeOfPod[$0] }
        if !waiting.contains(where: relations.needsWholeWaveCheck) { return true }
        var back = relations
        for node in phase.indices where phase[node] == .out {
            back.countNode(node, remaining: indexed.initial.nodeBoundPods[node], by: 1)
        }
        for pod in waiting {
            back.countWaitingPod(pod, on: nodeOfPod[pod], by: -1)
            back.countPod(pod, on: nodeOfPod[pod], by: 1)
        }
        return back.rulesAgainstReturn(of: waiting.map { ($0, nodeOfPod[$0]) }).subtracting(relaxed).isEmpty
            && (relaxed.contains(.affinity) || !blocksReturn(of: waiting, back))
    }

    /// Whether one of the pods would start on another node, so that one which needs it could never return. The scheduler places
    /// each pod as soon as it can, even if other pods need it where it was.
    ///
    /// - Parameter back: the counts with all of them on their own nodes again.
    private func blocksReturn(of waiting: [Int], _ back: InterPodRuleCounts) -> Bool {
        let seeking = waiting.filter { !relations.ruleSet(of: $0).needs.isEmpty }
        if seeking.isEmpty { return false }
        return waiting.contains { pod in
            if relations.ruleSet(of: pod).satisfies.isEmpty { return false }
            let others = seeking.filter { $0 != pod }.map { ($0, nodeOfPod[$0]) }
            let check = InterPodRuleCheck(pod, relations, mayBeFirst: true, loose: false, relaxed: relaxed)
            return feasibleNodes(for: pod).contains { node in
                guard check.allows(node, relations) else { return false }
                var counts = back
                counts.countPod(pod, on: nodeOfPod[pod], by: -1)
                counts.countPod(pod, on: node, by: 1)
                return counts.rulesAgainstReturn(of: others).contains(.affinity)
            }
        }
    }
}

extension InterPodRuleCounts {
    /// Whether the pods can come to these nodes in an order in which each finds beside it what it needs.
    ///
    /// - Parameter mayBeFirst: whether a pod may come before all that it needs.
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

    /// What would keep pods from their own nodes after all of them were away together; they are counted as standing there.
    func rulesAgainstReturn(of pods: [(pod: Int, node: Int)]) -> PlacementRules {
        var rules: PlacementRules = []
        if !pods.allSatisfy({ satisfiesSpread($0.pod, on: $0.node) }) { rules.insert(.spread) }
        let seeking = pods.filter { !ruleSet(of: $0.pod).needs.isEmpty }
        if seeking.isEmpty { return rules }
        var counts = self
        for (pod, node) in seeking { counts.countForAffinity(pod, on: node, by: -1) }
        if !counts.canStartInSomeOrder(seeking, mayBeFirst: true) { rules.insert(.affinity) }
        return rules
    }

    /// Whether the domain of a pod that stands on `node` exceeds the emptiest one by no more than it may.
    func satisfiesSpread(_ pod: Int, on node: Int) -> Bool {
        if hasNoRules(pod) { return true }
        for spread in ruleSet(of: pod).spreads {
            if count(spread.counter, at: node) - minCount(spread) > Int32(spread.maxSkew) { return false }
        }
        return true
    }

    func satisfiesAffinity(_ pod: Int, on node: Int) -> Bool {
        ruleSet(of: pod).needs.allSatisfy { count($0, at: node) > 0 }
    }

    /// Nothing that the pod needs stands anywhere yet, and it is of that kind itself.
    func mayBeFirst(_ pod: Int) -> Bool {
        let kind = ruleSet(of: pod)
        return kind.matchesOwnAffinity && kind.needs.allSatisfy { totals[$0] == 0 }
    }

    func mayBeFirst(_ pod: Int, on node: Int) -> Bool {
        mayBeFirst(pod) && ruleSet(of: pod).needs.allSatisfy { hasDomain($0, node) }
    }
}
