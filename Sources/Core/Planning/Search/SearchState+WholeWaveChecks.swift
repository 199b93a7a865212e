extension SearchState {
    /// Whether the rules hold that only the end of the wave can answer: spreads, pods that others need, and those that
    /// are away as long as their node.
    func holdsTogether(with joining: [Int]) -> Bool {
        if !podsWaitingForNode.isEmpty, !budgetsAllowWaiting(among: wave.pods + joining) { return false }
        if indexed.acceptsAbsences, !letsOthersLeave(wave.pods + joining) { return false }
        if !podsWaitingForNode.isEmpty || indexed.acceptsAbsences, !keepsRoomForReturns(of: wave.pods + joining) {
            return false
        }
        if !wave.hasLateRules { return true }
        if !podsWaitingForNode.isEmpty || indexed.acceptsAbsences, !findCompany(onReturnOf: wave.pods + joining) {
            return false
        }
        let judged = (wave.pods + joining).filter(relations.isJudgedLate)
        if !relaxed.contains(.rounds), !leaveAtOnce(judged) { return false }
        if !relaxed.contains(.spread) {
            let counts = countsBeforeLast(of: wave.pods + joining)
            for pod in judged where !isEven(pod, counts) { return false }
        }
        return relaxed.contains(.affinity) || isGrounded(judged)
    }

    /// Whether the budgets let pods that share a volume for one node go all at once: it stays attached there as long as one
    /// of them is left behind.
    private func leaveAtOnce(_ pods: [Int]) -> Bool {
        var sharing: [Int: [Int: Int]] = [:]
        for pod in pods where target[pod] != at[pod] {
            for tally in relations.kind(of: pod).together {
                ledger.forEachLimit(of: pod) { sharing[tally, default: [:]][$0, default: 0] += 1 }
            }
        }
        return sharing.values.joined().allSatisfy { limit, pods in
            pods <= max(1, ledger.allowed[limit]) || ledger.nodewise.contains(limit)
        }
    }

    /// The counts while pods that go last still stand on their nodes.
    private func countsBeforeLast(of pods: [Int]) -> InterPodRuleCounts {
        var counts = relations
        if podsWaitingForNode.isEmpty { return counts }
        for pod in pods
        where target[pod] == at[pod] && podsWaitingForNode.contains(pod) && isLastEviction(pod, among: pods) {
            counts.leaveLast(pod, on: at[pod])
        }
        return counts
    }

    func isEven(_ pod: Int) -> Bool { isEven(pod, relations) }

    private func isEven(_ pod: Int, _ counts: InterPodRuleCounts) -> Bool {
        let node = target[pod]
        if node < 0 || phase[node] == .out { return true }
        return counts.keepsEven(pod, standingOn: node)
    }

    /// Whether the pods can come in an order in which each finds beside it what it needs.
    func isGrounded(_ pods: [Int]) -> Bool {
        let open = pods.filter { pod in
            let node = target[pod]
            return node >= 0 && phase[node] != .out && !relations.kind(of: pod).needs.isEmpty
        }
        if open.isEmpty { return true }
        var trial = relations
        for pod in open { trial.anchor(pod, on: target[pod], by: -1) }
        for kept in keptPlaces(by: open) { trial.keepOne(of: kept.tally, at: kept.place) }
        return trial.welcome(open.map { ($0, target[$0]) }, mayBeFirst: wave.rounds == 1)
    }

    /// Whether the pods that wait for their nodes find there what they need beside them, once all of these are back.
    private func findCompany(onReturnOf pods: [Int]) -> Bool {
        let waiting = pods.filter { target[$0] == at[$0] }
        if !waiting.contains(where: relations.isJudgedLate) { return true }
        var back = relations
        for node in phase.indices where phase[node] == .out {
            back.hide(node, remaining: indexed.standing.fixtures[node], by: 1)
        }
        for pod in waiting {
            back.wait(pod, on: at[pod], by: -1)
            back.stand(pod, on: at[pod], by: 1)
        }
        return back.rulesAgainstReturn(of: waiting.map { ($0, at[$0]) }).subtracting(relaxed).isEmpty
            && (relaxed.contains(.affinity) || !strandsOne(of: waiting, back))
    }

    /// Whether one of the pods would start on another node, so that one which needs it could never return. The scheduler places
    /// each pod as soon as it can, even if other pods need it where it was.
    ///
    /// - Parameter back: the counts with all of them on their own nodes again.
    private func strandsOne(of waiting: [Int], _ back: InterPodRuleCounts) -> Bool {
        let seeking = waiting.filter { !relations.kind(of: $0).needs.isEmpty }
        if seeking.isEmpty { return false }
        return waiting.contains { pod in
            if relations.kind(of: pod).anchors.isEmpty { return false }
            let others = seeking.filter { $0 != pod }.map { ($0, at[$0]) }
            let check = InterPodRuleCheck(pod, relations, mayBeFirst: true, loose: false, relaxed: relaxed)
            return openPlaces(for: pod).contains { node in
                guard check.allows(node, relations) else { return false }
                var counts = back
                counts.stand(pod, on: at[pod], by: -1)
                counts.stand(pod, on: node, by: 1)
                return counts.rulesAgainstReturn(of: others).contains(.affinity)
            }
        }
    }
}

extension InterPodRuleCounts {
    /// Whether the pods can come to these nodes in an order in which each finds beside it what it needs.
    ///
    /// - Parameter mayBeFirst: whether a pod may come before all that it needs.
    func welcome(_ pods: [(pod: Int, node: Int)], mayBeFirst: Bool) -> Bool {
        var (counts, open) = (self, pods)
        while !open.isEmpty {
            let before = open.count
            open.removeAll { pod, node in
                guard counts.meetsNeeds(pod, on: node) else { return false }
                counts.anchor(pod, on: node, by: 1)
                return true
            }
            if open.count < before { continue }
            guard mayBeFirst, let first = open.firstIndex(where: { counts.mayBeFirst($0.pod, on: $0.node) }) else {
                return false
            }
            let next = open.remove(at: first)
            counts.anchor(next.pod, on: next.node, by: 1)
        }
        return true
    }

    /// What would keep pods from their own nodes after all of them were away together; they are counted as standing there.
    func rulesAgainstReturn(of pods: [(pod: Int, node: Int)]) -> PlacementRules {
        var rules: PlacementRules = []
        if !pods.allSatisfy({ keepsEven($0.pod, standingOn: $0.node) }) { rules.insert(.spread) }
        let seeking = pods.filter { !kind(of: $0.pod).needs.isEmpty }
        if seeking.isEmpty { return rules }
        var counts = self
        for (pod, node) in seeking { counts.anchor(pod, on: node, by: -1) }
        if !counts.welcome(seeking, mayBeFirst: true) { rules.insert(.affinity) }
        return rules
    }

    /// Whether the domain of a pod that stands on `node` exceeds the emptiest one by no more than it may.
    func keepsEven(_ pod: Int, standingOn node: Int) -> Bool {
        if isOrdinary(pod) { return true }
        for spread in kind(of: pod).spreads {
            if count(spread.tally, at: node) - least(spread) > Int32(spread.maxSkew) { return false }
        }
        return true
    }

    func meetsNeeds(_ pod: Int, on node: Int) -> Bool {
        kind(of: pod).needs.allSatisfy { count($0, at: node) > 0 }
    }

    /// Nothing that the pod needs stands anywhere yet, and it is of that kind itself.
    func mayBeFirst(_ pod: Int) -> Bool {
        let kind = kind(of: pod)
        return kind.groundsItself && kind.needs.allSatisfy { totals[$0] == 0 }
    }

    func mayBeFirst(_ pod: Int, on node: Int) -> Bool {
        mayBeFirst(pod) && kind(of: pod).needs.allSatisfy { has($0, node) }
    }
}
