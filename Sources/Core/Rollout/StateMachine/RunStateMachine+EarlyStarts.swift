import ClusterModel
package import Planning

/// The eager pace: nodes of waves to come start beside those that are out, each as soon as it may.
///
/// A node that starts so joins the present wave, which ends once all that joined it are back.
extension RunStateMachine {
    static let minEarlyStartDelay: Duration = .seconds(2)
    private static let maxEarlyStartDelay: Duration = .seconds(30)
    /// Holds and waivers end by the clock, whatever else happens.
    private static let maxIdleTime: Duration = .seconds(60)
    /// How many nodes are named in one go.
    private static let maxCandidates = 100

    mutating func earlyStarts(during wave: Wave, _ cluster: LiveCluster) -> [RunEffect] {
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
        return awaitGates(before: next) ?? [.proveEarlyStart(nodes: candidates, wave: next.number)]
    }

    /// A node has recovered once each workload that it had carried has been whole again, whatever the rest of its wave
    /// does.
    mutating func recoveries(in wave: Wave, _ cluster: LiveCluster) -> [RunEffect] {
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

    /// Whether the limit lets another node out.
    private mutating func hasFreeNodeSlot(_ cluster: LiveCluster) -> Bool {
        guard let maxOut = spec.maxOut else { return true }
        let ahead = spec.drainAhead.map { MaintenancePolicy.limit($0, of: cluster.nodes.count) } ?? 0
        return nodeCounts().unavailable < MaintenancePolicy.limit(maxOut, of: cluster.nodes.count) + ahead
    }

    /// How many more nodes may be serviced now: those that were drained ahead wait for others to return.
    func freeMaintenanceSlots(_ cluster: LiveCluster) -> Int {
        guard spec.drainAhead != nil, let maxOut = spec.maxOut else { return .max }
        // One that failed is not worked on, and may stay out for days.
        let inMaintenance = nodes.count { name, progress in
            progress.isCordoned && ![.admitted, .draining, .failed].contains(progress.phase)
                && (!progress.awaitsFirstStep || isPerforming(on: name))
        }
        return max(0, MaintenancePolicy.limit(maxOut, of: cluster.nodes.count) - inMaintenance)
    }

    func isPerforming(on node: String) -> Bool {
        inFlight.effects(on: node).contains { if case .perform = $0 { true } else { false } }
    }

    /// The waves to come that may run beside the present one; where gates stand before waves, only the next.
    private func wavesToJoin(_ wave: Wave) -> ArraySlice<Wave> {
        let last = spec.lastWave ?? .max
        let coming = spec.waves.dropFirst(waveIndex + 1).prefix {
            !$0.isCanary && $0.version == wave.version && $0.number <= last
        }
        return spec.gates.waves.isEmpty ? coming : coming.prefix(1)
    }

    /// Nodes that might start in place of the present wave, which cannot, in the plan's order; none where the order matters.
    package func alternativeNodes(for wave: Wave) -> [String] {
        guard spec.pace == .eager, stopReason == nil, !wave.isCanary, !hasBegun(wave), !spec.haltsOnDrift,
            spec.gates.waves.isEmpty, spec.lastWave == nil, !upgradesControlPlane(wave), let cluster
        else { return [] }
        return waves(withVersionOf: wave).flatMap(\.nodes).filter {
            nodes[$0]?.phase == .pending && mayStartEarly($0, cluster)
        }
    }

    /// The waves that are still to come, with these nodes before all others.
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

    /// The present wave and those behind it that bring their nodes to the same version.
    private func waves(withVersionOf wave: Wave) -> ArraySlice<Wave> {
        spec.waves.dropFirst(waveIndex).prefix { !$0.isCanary && $0.version == wave.version }
    }

    /// In the plan's order, but first the machines that have been slow before, the slowest of all at the head: whoever starts
    /// them late waits for them.
    ///
    /// - Returns: also what keeps the others, as far as they were looked at.
    private func earlyStartCandidates(
        _ waves: ArraySlice<Wave>,
        _ cluster: LiveCluster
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

    /// Forgets what kept nodes from starting, where that may have changed with more than the room of budgets.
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

    private func makePrecheck(for cluster: LiveCluster) -> BudgetPrecheck {
        let draining = nodes.filter { [.admitted, .draining].contains($0.value.phase) }.map(\.key)
        return BudgetPrecheck(cluster, defaultBudget: spec.defaultBudget, healthyBefore: baseline, draining: draining)
    }

    /// What is gone, or at its version already, is dealt with when its wave comes.
    private func mayStartEarly(_ node: String, _ cluster: LiveCluster) -> Bool {
        guard let liveNode = cluster.node(node), !isBlockedExternally(node, cluster) else { return false }
        return wantedVersion.map { !cluster.isExactly(at: $0, liveNode) } ?? true
    }

    /// A workload has missed pods for longer than a wave may take to recover: until it is whole, nobody else starts.
    private mutating func hasLongShortfall(_ cluster: LiveCluster) -> Bool {
        let missing = shortfalls(in: cluster, nodesAreOut: true).map(\.workload)
        shortfallSince = missing.reduce(into: [:]) { since, workload in
            since[workload] = shortfallSince[workload] ?? now
        }
        return shortfallSince.values.contains { now > watchGaps.deadline(for: spec.timeouts.recover, since: $0) }
    }

    /// What is asked in vain is asked less and less often, until something happens.
    mutating func backOffEarlyStarts() {
        inFlight.remove(where: \.isEarlyStartProof)
        earlyStartDue = now + earlyStartDelay
        earlyStartDelay = min(earlyStartDelay * 2, Self.maxEarlyStartDelay)
    }

    /// A node is empty or back: there may be room at once.
    mutating func resetEarlyStartDelay() {
        earlyStartDue = Instant(milliseconds: 0)
        earlyStartDelay = Self.minEarlyStartDelay
    }

    /// A pod has become healthy: its budget may let others go.
    mutating func shortenEarlyStartDelay() { earlyStartDue = min(earlyStartDue, now + Self.minEarlyStartDelay) }

    /// A run that was told to stop meanwhile lets the node wait for another proof.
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

    /// From its own wave to the present one.
    private mutating func moveToCurrentWave(_ node: String) {
        let later = spec.waves.indices.dropFirst(waveIndex + 1)
        guard let index = later.first(where: { spec.waves[$0].nodes.contains(node) }) else { return }
        spec.waves[index].nodes.removeAll { $0 == node }
        if spec.waves[index].nodes.isEmpty { spec.waves.remove(at: index) }
        spec.waves[waveIndex].nodes.append(node)
    }
}

extension ExpectedDurations {
    /// Those that took half as long again as most, by their own history.
    fileprivate var slowNodes: [String: Duration] {
        let times = maintenanceByNode.values.sorted()
        if times.isEmpty { return [:] }
        let usual = times[times.count / 2]
        return maintenanceByNode.filter { $0.value * 2 > usual * 3 }
    }
}

extension RunEffect {
    fileprivate var isEarlyStartProof: Bool { if case .proveEarlyStart = self { true } else { false } }
}
