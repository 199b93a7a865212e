import ClusterModel

extension PreflightChecks {
    /// Nodes that the search could not place, explained by where it ended; then what else stands in the way of nodes
    /// that were left out of it.
    ///
    /// - Parameter waiting: nodes that may go only after those.
    mutating func noteLeft(_ draft: Draft, start: WaveState, end: WaveState, waiting: [Int]) {
        var start = start
        var end = end
        for node in draft.left.sorted() { explain(node, in: &end) }
        if draft.workersWait { holdBack(waiting, for: draft.left.sorted()) }
        let told = Set(draft.waves.flatMap(\.nodes) + draft.left)
        for node in chosen where !told.contains(node) { lookBehind(node, &start, &end) }
        let rules = obstacleRules
        for node in chosen where blocked.contains(node) {
            lookFurther(node, told: rules[name(node), default: []], &start, &end)
        }
    }

    /// Of all that has been told of, by node.
    private var obstacleRules: [String: [Finding.Rule]] {
        findings.indices.reduce(into: [:]) { rules, index in
            guard findings[index].severity == .obstacle, let node = findings[index].node else { return }
            rules[node, default: []].append(findings[index].rule)
        }
    }

    /// Rules that would still keep a node here without those that have been told of, where they are rules of places.
    private mutating func lookFurther(
        _ node: Int,
        told rules: [Finding.Rule],
        _ start: inout WaveState,
        _ end: inout WaveState
    ) {
        var told: PlacementRules = []
        for rule in rules {
            let relaxed = PlacementRules.told.filter { $0.rule == rule }.map(\.broken)
            if relaxed.isEmpty { return }
            told = relaxed.reduce(told) { $0.union($1) }
            if rule == .volume { told.insert(.node) }
        }
        if told.isEmpty || start.canLeave(node, without: told) || end.canLeave(node, without: told) { return }
        let rest = PlacementRules.preventing { end.canLeave(node, without: $0.union(told)) } ?? []
        blame(rest.subtracting(told), node, in: &end)
    }

    /// Obstacles that would only be met once those are gone that have been told of.
    private mutating func lookBehind(_ node: Int, _ start: inout WaveState, _ end: inout WaveState) {
        let all = start.unschedulable(of: node)
        let first = stuckPods(among: all, of: node, in: &start).filter { !unschedulable.contains($0) }
        if first.isEmpty { return }
        let last = Set(end.unschedulable(of: node))
        tell(of: first.filter(last.contains), on: node, in: &end)
    }

    /// Those of a node's pods without another place that cannot simply wait for it: the others are in nobody's way.
    private func stuckPods(among unschedulable: [Int], of node: Int, in state: inout WaveState) -> [Int] {
        let mendable = state.mendable(among: unschedulable, of: node)
        let refused = podsRefused(among: unschedulable, onReturnOf: node, in: state)
        let waiting = Set(
            unschedulable.filter { !mendable.contains($0) && mayWaitForNode($0, for: node) && !refused.contains($0) }
        )
        state.podsWaitingForNode.formUnion(waiting)
        let stuck = unschedulable.filter { !waiting.contains($0) || reasonNotToWait($0, for: node, in: state) != nil }
        // One pod may still wait where it is the last of its budget to go.
        let isFree = !stuck.isEmpty && waiting.isSuperset(of: stuck) && state.canLeave(node, without: [])
        return isFree ? [] : stuck
    }

    /// Names every pod that finds no place, and why; where each finds one, what keeps them from leaving together.
    private mutating func explain(_ node: Int, in end: inout WaveState) {
        if blockForAcceptedWait(node, end) { return }
        let unschedulable = end.unschedulable(of: node)
        if unschedulable.isEmpty { return explainTogether(node, in: &end) }
        let stuck = stuckPods(among: unschedulable, of: node, in: &end)
        // If each of them could wait by itself, only all together tell why the node stays.
        tell(of: stuck.isEmpty ? unschedulable : stuck, on: node, in: &end)
    }

    /// Why pods find no other place, and why they cannot wait for their node.
    private mutating func tell(of pods: [Int], on node: Int, in state: inout WaveState) {
        let refused = podsRefused(among: pods, onReturnOf: node, in: state)
        for (pod, trouble) in UnschedulableReasons(self, node, pods, in: &state).found {
            var trouble = trouble
            if let reason = reasonNotToWait(pod, for: node, in: state) {
                trouble.add(reason, waitingFor: name(node))
            } else if refused.contains(pod) {
                let rule: Message =
                    state.relations.kind(of: pod).needs.isEmpty ? "topology spread" : "affinity to other pods"
                let why: Message = ": once that is back, its \(rule) would keep it from there as well"
                trouble.add((why, nil), waitingFor: name(node))
            }
            block(node, pod, trouble, isLeft: true, mayReturn: !refused.contains(pod))
        }
    }

    /// Those that rules between pods would keep from their own node as well, after they were away together.
    private func podsRefused(among pods: [Int], onReturnOf node: Int, in state: WaveState) -> Set<Int> {
        let relations = state.relations
        let rules = relations.rulesAgainstReturn(of: pods.map { ($0, node) })
        if rules.isEmpty { return [] }
        return Set(
            pods.filter { pod in
                rules.contains(.spread) && !relations.keepsEven(pod, standingOn: node)
                    || rules.contains(.affinity) && !relations.kind(of: pod).needs.isEmpty
            }
        )
    }

    /// A waiver lets a pod wait for its node, and its budget then keeps the others there.
    private mutating func blockForAcceptedWait(_ node: Int, _ end: WaveState) -> Bool {
        let pods = end.podsOnNode[node]
        let waiting = pods.filter { indexed.fate[$0] == .mayWaitForNode }
        guard
            let (pod, limit) = waiting.lazy.compactMap({ pod in
                end.overdrawnLimit(by: pod, among: pods).map { (pod, $0) }
            }).first
        else { return false }
        let (id, name, allowed) = (indexed.pod(pod).id, ledger.limits[limit].name, ledger.allowed[limit])
        block(
            node,
            .budgetDeadlock,
            pod: id,
            subjects: [],
            message:
                "\(id) may wait for \(self.name(node)) by a waiver, but \(name) lets only \(allowed) go at once: its other pods "
                + "there could not leave before \(self.name(node)) is back",
            fix: "let \(name) allow as many as there are on \(self.name(node)), or scale them down for the maintenance"
        )
        return true
    }

    /// A budget that a node would overdraw for as long as it is out. The words follow the node's name.
    private func reasonNotToWait(_ pod: Int, for node: Int, in end: WaveState) -> (why: Message, fix: Message?)? {
        guard mayWaitForNode(pod, for: node) else { return reasonNotToReturn(pod, to: node) }
        var reason: (why: Message, fix: Message?)?
        ledger.forEachLimit(of: pod) { limit in
            let away = end.countDemand(end.podsOnNode[node]).first { $0.limit == limit }?.evictions ?? 0
            let (budget, allowed) = (ledger.limits[limit], ledger.allowedOnNode(limit))
            // One that lets nothing go now is an obstacle of its own, and lets pods go again after that.
            let most = allowed > 0 ? allowed : max(1, budget.expected - budget.desired)
            if away <= most || budget.mayMissNode { return }
            if case .program(let program)? = budget.holdup {
                reason = (why: ": its operator would let \(away) go together, and \(program.why)", fix: program.fix)
                return
            }
            reason = (
                why: ": \(budget.name) lets \(allowed) go at once, and \(away) would be away as long as the node",
                fix: wayToMiss(away, under: budget, indexed.pod(pod).workload)
            )
        }
        return reason
    }

    /// To plan without the default budget would take it from all workloads. Only Kubernetes has PDBs.
    func wayToMiss(_ pods: Int, under limit: DisruptionLimit, _ workload: WorkloadID?) -> Message {
        let members = workload.flatMap { cluster.membersThatVote(of: $0) } ?? 0
        let price: Message =
            2 * (members - pods) <= members && members > 0 ? ", which takes their majority for that time" : ""
        return wayToAllow(pods, under: limit, workload) + price
    }

    private func wayToAllow(_ pods: Int, under limit: DisruptionLimit, _ workload: WorkloadID?) -> Message {
        if !limit.isDefault { return "let the \(terms.budget) \(limit.name) allow \(pods)" }
        if workload?.kind == WorkloadID.serviceKind { return "allow \(pods) with --default-budget \(pods)" }
        return "give \(limit.name) a PDB with maxUnavailable \(pods)"
    }

    /// Names the rule without which the node could leave; where it takes several, all of them.
    private mutating func explainTogether(_ node: Int, in end: inout WaveState) {
        let rules = PlacementRules.preventing { end.canLeave(node, without: $0) } ?? .room
        blame(rules, node, isLeft: true, in: &end)
    }

    private mutating func blame(_ rules: PlacementRules, _ node: Int, isLeft: Bool = false, in end: inout WaveState) {
        for (rule, relaxed) in PlacementRules.told where rules.contains(relaxed) {
            guard let pod = suspect(for: rule, on: node, in: end) else { continue }
            for trouble in UnschedulableReasons(self, node, [], in: &end).reasons(of: pod, rule) {
                block(node, pod, trouble, isLeft: isLeft)
            }
        }
    }

    /// A pod to which the rule applies, where all find places and only the wave as a whole fails. Those that may wait by a waiver
    /// come last: another waiver of the same pod changes nothing.
    private func suspect(for rule: Finding.Rule, on node: Int, in end: WaveState) -> Int? {
        let all = end.podsOnNode[node]
        let pods =
            all.filter { indexed.fate[$0] != .mayWaitForNode } + all.filter { indexed.fate[$0] == .mayWaitForNode }
        return pods.first { pod in
            let kind = end.relations.kind(of: pod)
            return switch rule {
            case .topologySpread: !kind.spreads.isEmpty
            case .podAntiAffinity: !kind.avoids.isEmpty
            case .hostPort: !kind.ports.isEmpty
            default: !kind.needs.isEmpty || !kind.together.isEmpty
            }
        } ?? pods.first
    }
}
