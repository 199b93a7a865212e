import ClusterModel
package import Planning

/// Implements `NextWaveStartPolicy.eager`: nodes of later waves start as soon as it is safe, while other nodes are
/// still in maintenance.
///
/// A node that starts early joins the current wave. That wave ends when all its nodes are back in service.
extension RunStateMachine {
    static let minEarlyStartDelay: Duration = .seconds(2)
    private static let maxEarlyStartDelay: Duration = .seconds(30)
    /// The run searches for nodes that can start their maintenance before their planned wave. This is the maximum time
    /// between two searches. Searching only after cluster events is not enough. For example, an `evenkeel.io/hold`
    /// annotation or a user's waiver of a finding can expire without any event.
    private static let maxIdleTime: Duration = .seconds(60)
    /// The run looks for nodes that can start their maintenance before their planned wave. This is the maximum number
    /// of nodes that one such search selects for a check on the live cluster.
    private static let maxCandidates = 100

    mutating func earlyStarts(during wave: Wave, _ cluster: WatchedClusterCache) -> [RunEffect] {
        guard spec.pace == .eager, !wave.isCanary, hasFreeNodeSlot(cluster),
            !inFlight.contains(where: \.isEarlyStartProof)
        else {
            return []
        }
        let coming = wavesToJoin(wave)
        guard let next = coming.first, now >= idleUntil else { return [] }
        let due = max(earlyStartDue, proofCooldownEnd)
        if now < due { return [.wake(at: due)] }
        let candidates: [String]
        (candidates, blockingLimits) = earlyStartCandidates(coming, cluster)
        if candidates.isEmpty || hasLongShortfall(cluster) {
            (idleUntil, earlyStartDue) = (now + Self.maxIdleTime, now + Self.minEarlyStartDelay)
            return []
        }
        guard let opening = nextWindowStart(for: spec.expected.maintenance + spec.expected.round) else { return [] }
        if opening > now { return [.wake(at: opening)] }
        return awaitGates(before: next) ?? [.validateEarlyStart(nodes: candidates, wave: next.number)]
    }

    /// Marks each uncordoned node as recovered when its workloads have become healthy again. These are the workloads
    /// that had pods on the node before the drain. A node does not have to wait for the other nodes of its wave.
    mutating func recoveries(in wave: Wave, _ cluster: WatchedClusterCache) -> [RunEffect] {
        let back = wave.nodes.filter { nodes[$0]?.phase == .returned }
        if spec.pace != .eager || back.isEmpty { return [] }
        if now < recoveryDue { return [.wake(at: recoveryDue)] }
        recoveryDue = now + .milliseconds(250)
        for node in back {
            let carried = workloadsToRecover[node] ?? Set(baseline.keys)
            self.workloadsToRecover[node] = carried.filter {
                shortfall(of: $0, in: cluster, nodesAreOut: !spec.returnsNodes) != nil
            }
        }
        return back.filter { workloadsToRecover[$0]?.isEmpty == true }.map { .record(.recovered(node: $0)) }
    }

    /// True if the limit on unavailable nodes allows the run to cordon one more node.
    private mutating func hasFreeNodeSlot(_ cluster: WatchedClusterCache) -> Bool {
        guard let maxOut = spec.maxOut else { return true }
        let ahead = spec.drainAhead.map { MaintenancePolicy.limit($0, of: cluster.nodes.count) } ?? 0
        return nodeCounts().unavailable < MaintenancePolicy.limit(maxOut, of: cluster.nodes.count) + ahead
    }

    /// Returns how many more nodes may start their playbook now. `maxOut` limits the number of nodes in maintenance.
    /// The setting `drainAhead` lets the run drain extra nodes in advance. The playbook of an extra node waits until
    /// another node finishes its maintenance.
    func freeMaintenanceSlots(_ cluster: WatchedClusterCache) -> Int {
        guard spec.drainAhead != nil, let maxOut = spec.maxOut else { return .max }
        // Failed nodes do not count toward the limit on nodes in maintenance. No step runs on them, and they may stay
        // cordoned for days.
        let inMaintenance = nodes.count { name, progress in
            progress.isCordoned && ![.admitted, .draining, .failed].contains(progress.phase)
                && (!progress.awaitsFirstStep || isPerforming(on: name))
        }
        return max(0, MaintenancePolicy.limit(maxOut, of: cluster.nodes.count) - inMaintenance)
    }

    func isPerforming(on node: String) -> Bool {
        inFlight.effects(on: node).contains { if case .runStep = $0 { true } else { false } }
    }

    /// Returns the later waves whose nodes may start their maintenance during the current wave. The user may have
    /// defined checks (gates) that must pass before each wave. In that case, the result has only the next wave.
    private func wavesToJoin(_ wave: Wave) -> ArraySlice<Wave> {
        let last = spec.lastWave ?? .max
        let coming = spec.waves.dropFirst(waveIndex + 1).prefix {
            !$0.isCanary && $0.version == wave.version && $0.number <= last
        }
        return spec.gates.waves.isEmpty ? coming : coming.prefix(1)
    }

    /// Returns other nodes that the run could maintain first, when the current wave is not safe to start. The nodes are
    /// in the plan's order. Empty if the waves must keep their order, for example in an upgrade of the control plane.
    package func alternativeNodes(for wave: Wave) -> [String] {
        guard spec.pace == .eager, stopReason == nil, !wave.isCanary, !hasBegun(wave), !spec.haltsOnDrift,
            spec.gates.waves.isEmpty, spec.lastWave == nil, !upgradesControlPlane(wave), let cluster
        else { return [] }
        return waves(withVersionOf: wave).flatMap(\.nodes).filter {
            nodes[$0]?.phase == .pending && mayStartEarly($0, cluster)
        }
    }

    /// Returns the remaining waves, with the given nodes moved into a new first wave.
    package func waves(beginningWith first: [String]) -> [PlannedWave] {
        guard let wave else { return [] }
        let sameVersion = waves(withVersionOf: wave)
        let others = sameVersion.compactMap { wave in
            var wave = wave
            wave.nodes.removeAll(where: first.contains)
            return wave.nodes.isEmpty ? nil : PlannedWave(wave)
        }
        let version = wave.version.map { "\($0)" }
        let rest = spec.waves.dropFirst(waveIndex + sameVersion.count).map(PlannedWave.init)
        return [PlannedWave(rounds: wave.rounds, nodes: first, version: version)] + others + rest
    }

    /// Returns the current wave and the following waves that have the same target version.
    private func waves(withVersionOf wave: Wave) -> ArraySlice<Wave> {
        spec.waves.dropFirst(waveIndex).prefix { !$0.isCanary && $0.version == wave.version }
    }

    /// Returns the nodes of later waves that might start their maintenance now. Nodes that were slow in earlier runs
    /// come first, because starting them late would delay the end of the run. They are sorted with the slowest first.
    /// The other nodes follow in the plan's order.
    ///
    /// - Returns: the field `nodes` has the candidates. The field `holds` has the rejected nodes, each with the
    ///   disruption limit (such as a PDB) that blocks it.
    private func earlyStartCandidates(
        _ waves: ArraySlice<Wave>,
        _ cluster: WatchedClusterCache
    ) -> (nodes: [String], holds: [String: BudgetPrecheck.BlockingDisruptionLimit]) {
        let slow = spec.expected.slowNodes
        var precheck = spec.waivers.isEmpty ? makePrecheck(for: cluster) : nil
        var holds = blockingLimits
        func isHeld(_ node: String) -> Bool {
            if let hold = holds[node], precheck?.stillBlocks(hold) == true { return true }
            holds[node] = precheck?.blockingLimit(on: node)
            return holds[node] != nil
        }
        var selected: [String] = []
        func call(_ candidates: some Sequence<String>) {
            for node in candidates {
                if selected.count == Self.maxCandidates { return }
                if nodes[node]?.phase == .pending, !isHeld(node), mayStartEarly(node, cluster) { selected.append(node) }
            }
        }
        let coming = waves.lazy.flatMap(\.nodes)
        if !slow.isEmpty {
            call(coming.filter { slow[$0] != nil }.sorted { slow[$1, default: .zero] < slow[$0, default: .zero] })
        }
        call(coming.filter { slow[$0] == nil })
        return (selected, holds)
    }

    /// Updates the cache `blockingLimits` after a change in the cluster. For each node, the cache has the disruption
    /// limit, such as a PDB, that prevents draining the node ahead of the plan. Entries that may be outdated are
    /// removed. If only a PDB's status has changed, all entries are kept.
    mutating func invalidateBlockingLimits(after change: ClusterChange) {
        if blockingLimits.isEmpty { return }
        switch change {
        case .pod(let pod):
            if let node = pod.node { blockingLimits[node] = nil }
        case .podGone(let id, _):
            if let node = cluster?.pod(id)?.node { blockingLimits[node] = nil }
        case .budget(var budget):
            let known = cluster?.budget(budget.id)
            budget.status = known?.status
            if budget != known { blockingLimits = [:] }
        case .budgetGone: blockingLimits = [:]
        default: break
        }
    }

    private func makePrecheck(for cluster: WatchedClusterCache) -> BudgetPrecheck {
        let draining = nodes.filter { [.admitted, .draining].contains($0.value.phase) }.map(\.key)
        return BudgetPrecheck(cluster, defaultBudget: spec.defaultBudget, healthyBefore: baseline, draining: draining)
    }

    /// True if the node may start its maintenance before its planned wave. False if the node is deleted, is blocked by
    /// another tool, or already has the target version. The run deals with such a node when its planned wave begins.
    private func mayStartEarly(_ node: String, _ cluster: WatchedClusterCache) -> Bool {
        guard let liveNode = cluster.node(node), !isBlockedExternally(node, cluster) else { return false }
        return wantedVersion.map { !cluster.isExactly(at: $0, liveNode) } ?? true
    }

    /// True if a workload has had too few healthy pods for longer than the timeout for its recovery. Until that
    /// workload is healthy again, no node starts its maintenance before its planned wave.
    private mutating func hasLongShortfall(_ cluster: WatchedClusterCache) -> Bool {
        let missing = shortfalls(in: cluster, nodesAreOut: true).map(\.workload)
        shortfallSince = missing.reduce(into: [:]) { since, workload in
            since[workload] = shortfallSince[workload] ?? now
        }
        return shortfallSince.values.contains { now > watchGaps.deadline(for: spec.timeouts.recover, since: $0) }
    }

    /// The run tries to start the maintenance of nodes before their planned wave. After a failed attempt, this method
    /// doubles the delay before the next attempt.
    mutating func backOffEarlyStarts() {
        inFlight.remove(where: \.isEarlyStartProof)
        earlyStartDue = now + earlyStartDelay
        earlyStartDelay = min(earlyStartDelay * 2, Self.maxEarlyStartDelay)
    }

    /// Lets the run check again at once whether a node can start its maintenance before its planned wave. Called after
    /// events that may make this possible, such as the end of a drain or an uncordon.
    mutating func resetEarlyStartDelay() {
        earlyStartDue = Instant(milliseconds: 0)
        earlyStartDelay = Self.minEarlyStartDelay
    }

    /// Lets the run check again soon whether a node can start its maintenance before its planned wave. Called when a
    /// pod has become healthy, because its PDB may now allow more evictions.
    mutating func shortenEarlyStartDelay() { earlyStartDue = min(earlyStartDue, now + Self.minEarlyStartDelay) }

    /// Moves a node of a later wave into the current wave, and starts the node's maintenance. If the run has begun to
    /// stop in the meantime, the node is moved but not started. After a resume, Evenkeel checks again on the live
    /// cluster that the node can be drained safely.
    mutating func join(_ node: String, _ healthy: [WorkloadHealth], at instant: Instant) {
        guard spec.waves.indices.contains(waveIndex) else { return }
        startProofCooldown()
        if !spec.waves[waveIndex].nodes.contains(node) { moveToCurrentWave(node) }
        guard stopReason == nil, nodes[node]?.phase == .pending else { return }
        nodes[node]?.enter(.admitted, at: instant)
        for health in healthy {
            baseline[health.workload] = max(baseline[health.workload, default: 0], health.healthy)
            if let waiting = health.waiting { waitingForNode[health.workload, default: 0] += waiting }
        }
        resetEarlyStartDelay()
    }

    /// Moves the node from its own wave to the current wave.
    private mutating func moveToCurrentWave(_ node: String) {
        let later = spec.waves.indices.dropFirst(waveIndex + 1)
        guard let index = later.first(where: { spec.waves[$0].nodes.contains(node) }) else { return }
        spec.waves[index].nodes.removeAll { $0 == node }
        if spec.waves[index].nodes.isEmpty { spec.waves.remove(at: index) }
        spec.waves[waveIndex].nodes.append(node)
    }
}

extension ExpectedDurations {
    /// The nodes whose maintenance in earlier runs took more than 1.5 times the median of all nodes, each with its
    /// duration.
    fileprivate var slowNodes: [String: Duration] {
        let times = maintenanceByNode.values.sorted()
        if times.isEmpty { return [:] }
        let usual = times[times.count / 2]
        return maintenanceByNode.filter { $0.value * 2 > usual * 3 }
    }
}

extension RunEffect {
    fileprivate var isEarlyStartProof: Bool { if case .validateEarlyStart = self { true } else { false } }
}
