import PlanModel

extension WaveSearchState {
    /// Whether the policy and the disruption limits allow `node` in the current wave. Does not check capacity.
    func mayJoin(_ node: Int) -> Bool {
        for need in limitUsage[node] where ledger.allowed[need.limit] == 0 { return false }
        guard let first = wave.nodes.first else { return true }
        if wave.nodes.count >= task.limits.maxOut { return false }
        if task.limits.oneZoneAtATime && indexed.zone[node] != indexed.zone[first] { return false }
        for group in task.limits.groupsOf[node] where unavailableNodesByGroup[group] >= task.limits.groups[group].limit
        {
            return false
        }
        for need in limitUsage[node]
        where evictionsByLimit[need.limit] + need.evictions > ledger.maxEvictions(need.limit, inRounds: wave.rounds) {
            return false
        }
        return true
    }

    /// Adds `node` to the wave if all its pods can be placed.
    mutating func join(_ node: Int, _ options: PlacementOptions) -> Bool {
        !isStillUndrainable(node) && join([node], options)
    }

    /// Adds several nodes to the current wave at once, if all their pods can be placed. Some nodes can only be drained
    /// together, for example because of pod affinity.
    mutating func join(_ nodes: [Int], _ options: PlacementOptions) -> Bool {
        tries += 1
        let before = (rounds: wave.rounds, needsWholeWaveCheck: wave.needsWholeWaveCheck)
        var unschedulable: Int?
        if wave.nodes.isEmpty, !ignoredRules.contains(.rounds) {
            wave.rounds = max(wave.rounds, nodes.map { rounds(of: $0) }.max() ?? 1)
        }
        var log: [UndoEntry] = []
        var joining: [Int] = []
        for node in nodes {
            for pod in incomingPods[node] { log.append(UndoEntry(pod: pod, previousTarget: node)) }
            joining.reserveCapacity(joining.count + podsOnNode[node].count)
            for pod in podsOnNode[node] where indexed.evictionResult[pod] != .notRecreated { joining.append(pod) }
        }
        let displaced = log.map(\.pod)
        log.reserveCapacity(2 * displaced.count + joining.count)
        for pod in displaced { unassign(pod) }
        for node in nodes { markOutOfService(node) }
        if !wave.needsWholeWaveCheck {
            wave.needsWholeWaveCheck = joining.contains { relations.needsWholeWaveCheck($0) }
        }
        if placeAndCheck(joining + displaced, with: joining, options, &log, &unschedulable) {
            for node in nodes { addToWave(node) }
            wave.pods += joining
            return true
        }
        rollBack(log) { state in for node in nodes.reversed() { state.putBack(node) } }
        (wave.rounds, wave.needsWholeWaveCheck) = before
        if let unschedulable { recordUndrainable(nodeOfPod[unschedulable], blockedBy: unschedulable) }
        return false
    }

    /// Whether these nodes may start a new wave together. Checks the policy and the disruption limits, such as PDBs.
    func mayJoin(together nodes: [Int]) -> Bool {
        guard wave.nodes.isEmpty, nodes.count <= task.limits.maxOut else { return false }
        if task.limits.oneZoneAtATime, Set(nodes.map { indexed.zone[$0] }).count > 1 { return false }
        var groups: [Int: Int] = [:]
        var spending: [Int: Int] = [:]
        for node in nodes {
            for group in task.limits.groupsOf[node] { groups[group, default: 0] += 1 }
            for need in limitUsage[node] { spending[need.limit, default: 0] += need.evictions }
        }
        let rounds = ignoredRules.contains(.rounds) ? .max / 1_000_000 : nodes.map { self.rounds(of: $0) }.max() ?? 1
        return groups.allSatisfy { $0.value <= task.limits.groups[$0.key].limit }
            && spending.allSatisfy { $0.value <= ledger.maxEvictions($0.key, inRounds: rounds) }
    }

    private mutating func placeAndCheck(
        _ pods: [Int],
        with joining: [Int],
        _ options: PlacementOptions,
        _ log: inout [UndoEntry],
        _ unschedulable: inout Int?
    ) -> Bool {
        let mark = log.count
        unschedulable = place(pods, options, log: &log)
        if unschedulable == nil,
            passesWholeWaveChecks(with: joining) || !podsWaitingForNode.isEmpty && placeOneWaitingPod(of: joining)
        {
            return true
        }
        rollBack(&log, to: mark)
        return repack(with: joining, options, &log)
    }

    /// Places all pods of the wave again, together with the new pods in `joining`. Tried only a few times, and only for
    /// small waves.
    private mutating func repack(with joining: [Int], _ options: PlacementOptions, _ log: inout [UndoEntry]) -> Bool {
        if wave.pods.isEmpty || wave.pods.count > 200 || wave.repacks >= 24 { return false }
        wave.repacks += 1
        let mark = log.count
        for pod in wave.pods where target[pod] >= 0 {
            log.append(UndoEntry(pod: pod, previousTarget: target[pod]))
            unassign(pod)
        }
        if place(wave.pods + joining, options, log: &log) == nil, passesWholeWaveChecks(with: joining) { return true }
        rollBack(&log, to: mark)
        return false
    }

    /// Starts a wave with these nodes. The caller places their pods.
    mutating func begin(waveOf nodes: [Int], rounds: Int) {
        wave.rounds = rounds
        for node in nodes { markOutOfService(node) }
        for node in nodes {
            addToWave(node)
            wave.pods += podsOnNode[node].filter { indexed.evictionResult[$0] != .notRecreated }
        }
        wave.needsWholeWaveCheck = true
    }

    /// Marks the node as out of service. Its pods no longer count for inter-pod rules, such as affinity. Pods keep
    /// their chosen target nodes.
    mutating func markOutOfService(_ node: Int) {
        phase[node] = .out
        updateCapacityIndex(node)
        if indexed.relations.isEmpty { return }
        for pod in podsOnNode[node] { relations.countPod(pod, on: node, by: -1) }
        relations.countNode(node, remaining: indexed.initial.nodeBoundPods[node], by: -1)
    }

    mutating func putBack(_ node: Int) {
        phase[node] = .pending
        if !indexed.relations.isEmpty {
            relations.countNode(node, remaining: indexed.initial.nodeBoundPods[node], by: 1)
            for pod in podsOnNode[node] { relations.countPod(pod, on: node, by: 1) }
        }
        updateCapacityIndex(node)
    }

    mutating func addToWave(_ node: Int) {
        wave.nodes.append(node)
        wave.notRecreated += podsOnNode[node].filter { indexed.evictionResult[$0] == .notRecreated }
        for group in task.limits.groupsOf[node] { unavailableNodesByGroup[group] += 1 }
        for need in limitUsage[node] {
            if evictionsByLimit[need.limit] == 0 { wave.touchedLimits.append(need.limit) }
            evictionsByLimit[need.limit] += need.evictions
        }
    }
}
