import ClusterModel
package import Planning

/// Implements `NextWaveStartPolicy.eager`: nodes of later waves start as soon as it is safe, while other nodes are
/// still in maintenance.
///
/// A node that starts early joins the current wave. That wave ends when all its nodes are back in service.
extension RunStateMachine {
    static let minEarlyStartDelay: Duration = .seconds(2)
    private static let maxEarlyStartDelay: Duration = .seconds(30)
    /// The longest time between two searches for nodes that can start before their wave. Cluster events alone are not
    /// enough, because an `evenkeel.io/hold` annotation can expire without an event.
    private static let maxEarlyStartInterval: Duration = .seconds(60)
    /// The maximum number of nodes that are checked at once for a start before their planned wave.
    private static let maxEarlyStartCandidates = 100

    mutating func earlyStarts(during wave: Wave, _ cluster: WatchedClusterCache) -> Decision {
        guard spec.pace == .eager, !wave.isCanary, session.firstNode == nil, !isServerSlow, hasFreeNodeSlot(cluster),
            !isWorkloadStuck(in: cluster), !session.inFlight.contains(where: \.isEarlyStartProof)
        else {
            return .idle
        }
        let coming = wavesToJoin(wave)
        guard let next = coming.first, now >= session.earlyStartSearchPausedUntil else { return .idle }
        let due = max(session.nextEarlyStartCheckAt, session.validationCooldownEnd, reopeningDeadline(cluster) ?? now)
        if now < due { return waitForEarlyStart(at: due) }
        let candidates: [String]
        (candidates, session.blockingLimits) = earlyStartCandidates(coming, cluster)
        if candidates.isEmpty || hasOverdueRecovery(cluster) {
            (session.earlyStartSearchPausedUntil, session.nextEarlyStartCheckAt) = (
                now + Self.maxEarlyStartInterval, now + spec.earlyStartInterval
            )
            return .idle
        }
        guard let opening = nextWindowStart(for: spec.expected.maintenance + spec.expected.round) else { return .idle }
        if opening > now { return waitForEarlyStart(at: opening) }
        // A resumed run might not have asked the gates of the start yet.
        return awaitGates(before: .wave(next.number)) ?? awaitServices(since: session.services.lastChangeAt)
            ?? Decision(effects: [.validateEarlyStart(nodes: candidates, wave: next.number)])
    }

    private func waitForEarlyStart(at time: Instant) -> Decision {
        .wait(Wait("the next search for nodes that can start early", since: now, deadline: nil, recheckAt: [time]))
    }

    /// Lets slow nodes start before the wave ends. Otherwise the next wave would take their place under the limit.
    ///
    /// - Returns: an idle decision if the wave may end now.
    mutating func slowNodeStarts(after wave: Wave, _ cluster: WatchedClusterCache) -> Decision {
        // Until one worker has tested the playbook, no other worker runs it. A slow node must not be that first worker.
        if isPlaybookUntested(for: wave) { return .idle }
        let slow = spec.expected.slowNodes
        guard !slow.isEmpty, !spec.onlyFinishesStartedNodes, now >= session.nextEarlyStartCheckAt,
            spec.maxOut.map({ MaintenancePolicy.limit($0, of: cluster.nodes.count) > 1 }) ?? true,
            nextWindowStart(for: spec.expected.maintenance + spec.expected.round) == now,
            wavesToJoin(wave).dropFirst().contains(where: { $0.nodes.contains { slow[$0] != nil } })
        else { return .idle }
        return earlyStarts(during: wave, cluster)
    }

    /// Marks each uncordoned node as recovered once the workloads that ran on it are healthy again.
    mutating func recordRecoveries(in wave: Wave, _ cluster: WatchedClusterCache) -> Decision {
        let back = wave.nodes.filter { nodes[$0]?.phase == .returned }
        if spec.pace != .eager || back.isEmpty { return .idle }
        if now < session.nextRecoveryCheckAt {
            return .wait(
                Wait(
                    "the next count of healthy pods",
                    since: now,
                    deadline: nil,
                    recheckAt: [session.nextRecoveryCheckAt]
                )
            )
        }
        session.nextRecoveryCheckAt = now + .milliseconds(250)
        for node in back {
            let carried = session.workloadsToRecover[node] ?? Set(recorded.healthyPodsAtWaveStart.keys)
            session.workloadsToRecover[node] = carried.filter {
                shortfall(of: $0, in: cluster, nodesAreOut: !spec.returnsNodes) != nil
            }
        }
        return back.filter { session.workloadsToRecover[$0]?.isEmpty == true }.reduce(.idle) { all, node in
            all.beside(awaitServices(since: nodes[node]?.phaseStartedAt ?? now) ?? .record(.recovered(node: node)))
        }
    }

    /// True if the limit on unavailable nodes allows the run to cordon one more node.
    private mutating func hasFreeNodeSlot(_ cluster: WatchedClusterCache) -> Bool {
        guard let maxOut = spec.maxOut else { return true }
        let ahead = spec.drainAhead.map { MaintenancePolicy.limit($0, of: cluster.nodes.count) } ?? 0
        return nodeCounts().unavailable < MaintenancePolicy.limit(maxOut, of: cluster.nodes.count) + ahead
    }

    /// How many more nodes may start their playbook now, under `maxOut`. Nodes that were drained in advance wait for a
    /// free slot.
    func freeMaintenanceSlots(_ cluster: WatchedClusterCache) -> Int {
        guard spec.drainAhead != nil, let maxOut = spec.maxOut else { return .max }
        // Failed nodes do not count toward the limit on nodes in maintenance. No step runs on them, and they might stay
        // cordoned for days.
        let inMaintenance = nodes.count { name, progress in
            progress.isCordoned && ![.admitted, .draining, .failed, .skipped].contains(progress.phase)
                && (!progress.awaitsFirstStep || isPerforming(on: name))
        }
        return max(0, MaintenancePolicy.limit(maxOut, of: cluster.nodes.count) - inMaintenance)
    }

    func isPerforming(on node: String) -> Bool {
        session.inFlight.effects(on: node).contains { if case .runStep = $0 { true } else { false } }
    }

    /// The later waves whose nodes may start early, during `wave`. No node starts across a gate.
    private func wavesToJoin(_ wave: Wave) -> ArraySlice<Wave> {
        guard spec.gates.waves.isEmpty else { return [] }
        let last = spec.lastWave ?? .max
        let coming = spec.waves.dropFirst(waveIndex + 1).prefix {
            !$0.isCanary && $0.version == wave.version && $0.number <= last
        }
        // No node starts ahead of a task that comes before its wave.
        let firstAfterTask = coming.indices.first { recorded.dueTask(before: spec.waves[$0...]) != nil }
        return coming[..<(firstAfterTask ?? coming.endIndex)]
    }

    /// Other nodes that could go first while the current wave is unsafe. Empty if the waves must keep their order, as
    /// in a control-plane upgrade.
    package func alternativeNodes(for wave: Wave) -> [String] {
        guard spec.pace == .eager, stopReason == nil, !wave.isCanary, !recorded.hasBegun(wave), !spec.haltsOnDrift,
            spec.gates.waves.isEmpty, spec.lastWave == nil, !upgradesControlPlane(wave), let cluster
        else { return [] }
        return waves(withVersionOf: wave).flatMap(\.nodes).filter {
            nodes[$0]?.phase == .pending && mayStartEarly($0, cluster)
        }
    }

    /// Returns the remaining waves, with the given nodes moved into a new first wave.
    package func waves(beginningWith first: [String]) -> [PlannedWave] {
        guard let currentWave else { return [] }
        let sameVersion = waves(withVersionOf: currentWave)
        let others = sameVersion.compactMap { wave in
            var wave = wave
            wave.nodes.removeAll(where: first.contains)
            return wave.nodes.isEmpty ? nil : PlannedWave(wave)
        }
        let version = currentWave.version.map { "\($0)" }
        let rest = spec.waves.dropFirst(waveIndex + sameVersion.count).map(PlannedWave.init)
        return [PlannedWave(rounds: currentWave.rounds, nodes: first, version: version)] + others + rest
    }

    /// Returns the current wave and the following waves that have the same target version.
    private func waves(withVersionOf wave: Wave) -> ArraySlice<Wave> {
        spec.waves.dropFirst(waveIndex).prefix { !$0.isCanary && $0.version == wave.version }
    }

    /// Picks nodes of later waves that might start now. Slow nodes come first, so that the run ends sooner.
    ///
    /// - Returns: the picked `nodes`. `holds` tells what blocks each blocked node, such as a PDB.
    private func earlyStartCandidates(
        _ waves: ArraySlice<Wave>,
        _ cluster: WatchedClusterCache
    ) -> (nodes: [String], holds: [String: QuickDrainBlockerCheck.DrainBlocker]) {
        let slow = spec.expected.slowNodes
        var precheck = spec.waivers.isEmpty ? makePrecheck(for: cluster) : nil
        var holds = session.blockingLimits
        func isHeld(_ node: String) -> Bool {
            if let hold = holds[node], precheck?.stillBlocks(hold) == true { return true }
            holds[node] = precheck?.blockingLimit(on: node)
            return holds[node] != nil
        }
        var selected: [String] = []
        func call(_ candidates: some Sequence<String>) {
            for node in candidates {
                if selected.count == Self.maxEarlyStartCandidates { return }
                guard nodes[node]?.phase == .pending, !isHeld(node), mayStartEarly(node, cluster) else { continue }
                if backendLosingItsServers(with: selected + [node]) == nil { selected.append(node) }
            }
        }
        let coming = waves.lazy.flatMap(\.nodes)
        if !slow.isEmpty {
            call(coming.filter { slow[$0] != nil }.sorted { slow[$1, default: .zero] < slow[$0, default: .zero] })
        }
        call(coming.filter { slow[$0] == nil })
        return (withoutUsersOfLeavingServers(selected, cluster), holds)
    }

    /// Removes possibly outdated entries from the cache `blockingLimits` after a cluster change. Changes to a PDB's
    /// status are ignored.
    mutating func invalidateBlockingLimits(after change: ClusterChange) {
        if session.blockingLimits.isEmpty { return }
        switch change {
        case .pod(let pod):
            if let node = pod.node { session.blockingLimits[node] = nil }
        case .podGone(let id, _):
            if let node = cluster?.pod(id)?.node { session.blockingLimits[node] = nil }
        case .budget(var budget):
            let known = cluster?.budget(budget.id)
            budget.status = known?.status
            if budget != known { session.blockingLimits = [:] }
        case .budgetGone: session.blockingLimits = [:]
        default: break
        }
    }

    private func makePrecheck(for cluster: WatchedClusterCache) -> QuickDrainBlockerCheck {
        let draining = nodes.filter { [.admitted, .draining].contains($0.value.phase) }.map(\.key)
        return QuickDrainBlockerCheck(
            cluster,
            defaultBudget: spec.defaultBudget,
            healthyBefore: recorded.healthyPodsAtWaveStart,
            draining: draining
        )
    }

    /// True if the node may start before its planned wave. A node that is deleted, blocked or already upgraded is
    /// handled in its own wave.
    private func mayStartEarly(_ node: String, _ cluster: WatchedClusterCache) -> Bool {
        guard let liveNode = cluster.node(node), !isBlockedExternally(node, cluster) else { return false }
        return wantedVersion.map { !cluster.isExactly(at: $0, liveNode) } ?? true
    }

    /// True if a workload has lacked healthy pods for longer than its recovery timeout. No node then starts before its
    /// planned wave.
    private mutating func hasOverdueRecovery(_ cluster: WatchedClusterCache) -> Bool {
        let missing = shortfalls(in: cluster, nodesAreOut: true).map(\.workload)
        session.shortfallSince = missing.reduce(into: [:]) { since, workload in
            since[workload] = session.shortfallSince[workload] ?? now
        }
        return session.shortfallSince.values.contains {
            now > session.watchGaps.deadline(for: spec.timeouts.recover, since: $0)
        }
    }

    /// Doubles the delay before the next attempt to start a node ahead of its planned wave.
    mutating func backOffEarlyStarts() {
        session.inFlight.remove(where: \.isEarlyStartProof)
        session.nextEarlyStartCheckAt = now + session.earlyStartDelay
        session.earlyStartDelay = min(session.earlyStartDelay * 2, Self.maxEarlyStartDelay)
    }

    /// The run regularly checks whether a node can start before its planned wave. This makes the next check due now,
    /// for example after an uncordon.
    mutating func resetEarlyStartDelay() {
        session.nextEarlyStartCheckAt = Instant(milliseconds: 0)
        session.earlyStartDelay = Self.minEarlyStartDelay
    }

    /// A pod has become healthy, so its PDB might allow more evictions. Check sooner whether a node can start ahead of
    /// its wave.
    mutating func shortenEarlyStartDelay() {
        session.nextEarlyStartCheckAt = min(session.nextEarlyStartCheckAt, now + spec.earlyStartInterval)
    }
}

extension RunEffect {
    fileprivate var isEarlyStartProof: Bool { if case .validateEarlyStart = self { true } else { false } }
}
