import ClusterModel
import PlanModel

/// Implements `NextWaveStartPolicy.eager`: nodes of later waves start as soon as it is safe, while other nodes are
/// still in maintenance.
///
/// A node that starts early joins the current wave. That wave ends when all its nodes are back in service.
struct EarlyStarts: Sendable {
    /// The earliest time to check again whether a node can start before its planned wave.
    private var nextCheckAt = Instant(milliseconds: 0)
    private var delay = Self.minEarlyStartDelay
    /// No search starts before this time. A change in the cluster or the run ends the pause sooner.
    private var searchPausedUntil = Instant(milliseconds: 0)
    /// For each node: the disruption limit, such as a PDB, that kept it from starting before its planned wave.
    private var blockingLimits: [String: QuickDrainBlockerCheck.DrainBlocker] = [:]
    /// For each workload with too few healthy pods: when the run first noticed the shortage.
    private var shortfallSince: [WorkloadID: Instant] = [:]

    /// Doubles the delay before the next check.
    mutating func backOff(at now: Instant) {
        nextCheckAt = now + delay
        delay = min(delay * 2, Self.maxEarlyStartDelay)
    }

    /// Makes the next check due now, for example after an uncordon.
    mutating func resetDelay() { (nextCheckAt, delay) = (Instant(milliseconds: 0), Self.minEarlyStartDelay) }

    /// Brings the next check forward, for example because a pod has become healthy, and its PDB might allow more.
    mutating func checkAgain(by time: Instant) { nextCheckAt = min(nextCheckAt, time) }

    mutating func resumeSearch(at now: Instant) { searchPausedUntil = now }

    mutating func forgetBlockingLimits() { blockingLimits = [:] }

    /// Forgets the limits that the change might have lifted. Changes to a PDB's status are ignored.
    mutating func invalidateBlockingLimits(after change: ClusterChange, _ cluster: WatchedClusterCache?) {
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

    private static let minEarlyStartDelay: Duration = .seconds(2)
    private static let maxEarlyStartDelay: Duration = .seconds(30)
    /// The longest time between two searches for nodes that can start before their wave. Cluster events alone are not
    /// enough, because an `evenkeel.io/hold` annotation can expire without an event.
    private static let maxEarlyStartInterval: Duration = .seconds(60)
    /// The maximum number of nodes that are checked at once for a start before their planned wave.
    private static let maxEarlyStartCandidates = 100

    mutating func earlyStarts(during wave: Wave, _ cluster: WatchedClusterCache, in run: RunView) -> Decision {
        guard run.spec.pace == .eager, !wave.isCanary, run.session.firstNode.name == nil, !run.isServerSlow,
            hasFreeNodeSlot(cluster, in: run), run.session.surprises.allowsEarlyStarts(cluster),
            !StuckPods.isWorkloadStuck(in: cluster, run), !ControlPlaneBesideWorkers.isWaiting(in: run),
            !run.session.inFlight.contains(where: \.isEarlyStartProof)
        else {
            return .idle
        }
        if let pause = ControlPlaneBesideWorkers.evictionPause(in: run) { return Decision(otherWaits: [pause]) }
        let coming = wavesToJoin(wave, in: run)
        guard let next = coming.first, run.now >= searchPausedUntil else { return .idle }
        let due = max(
            nextCheckAt,
            run.session.waveStart.validationCooldownEnd,
            run.session.cordons.reopeningDeadline(cluster, in: run) ?? run.now
        )
        if run.now < due { return waitForEarlyStart(at: due, in: run) }
        let candidates: [String]
        (candidates, blockingLimits) = earlyStartCandidates(coming, cluster, in: run)
        if candidates.isEmpty || hasOverdueRecovery(cluster, in: run) {
            (searchPausedUntil, nextCheckAt) = (
                run.now + Self.maxEarlyStartInterval, run.now + run.spec.earlyStartInterval
            )
            return .idle
        }
        guard
            let opening = WindowWaits.nextWindowStart(
                for: run.spec.expected.maintenance + run.spec.expected.round,
                in: run
            )
        else { return .idle }
        if opening > run.now { return waitForEarlyStart(at: opening, in: run) }
        // A resumed run might not have asked the gates of the start yet.
        return run.session.gates.awaitGates(before: .wave(next.number), in: run) ?? run.comparison.services
            .awaitServices(since: run.comparison.services.lastChangeAt, in: run)
            ?? Decision(effects: [.validateEarlyStart(nodes: candidates, wave: next.number)])
    }

    private func waitForEarlyStart(at time: Instant, in run: RunView) -> Decision {
        .wait(
            Wait(
                "waiting to check again whether any node can start ahead of its wave",
                since: run.now,
                deadline: nil,
                recheckAt: [time]
            )
        )
    }

    /// Lets slow nodes start before the wave ends. Otherwise the next wave would take their place under the limit.
    ///
    /// - Returns: an idle decision if the wave may end now.
    mutating func slowNodeStarts(after wave: Wave, _ cluster: WatchedClusterCache, in run: RunView) -> Decision {
        // Until one worker has tested the playbook, no other worker runs it. A slow node must not be that first worker.
        if PlaybookTest.isPlaybookUntested(for: wave, in: run) { return .idle }
        let slow = run.spec.expected.slowNodes
        guard !slow.isEmpty, !run.spec.onlyFinishesStartedNodes, run.now >= nextCheckAt,
            run.spec.maxOut.map({ MaintenancePolicy.limit($0, of: cluster.nodes.count) > 1 }) ?? true,
            WindowWaits.nextWindowStart(for: run.spec.expected.maintenance + run.spec.expected.round, in: run)
                == run.now,
            wavesToJoin(wave, in: run).dropFirst().contains(where: { $0.nodes.contains { slow[$0] != nil } })
        else { return .idle }
        return earlyStarts(during: wave, cluster, in: run)
    }

    /// True if the limit on unavailable nodes allows the run to cordon one more node.
    private func hasFreeNodeSlot(_ cluster: WatchedClusterCache, in run: RunView) -> Bool {
        guard let maxOut = run.spec.maxOut else { return true }
        let ahead = run.spec.drainAhead.map { MaintenancePolicy.limit($0, of: cluster.nodes.count) } ?? 0
        return run.nodeCounts.unavailable < MaintenancePolicy.limit(maxOut, of: cluster.nodes.count) + ahead
    }

    /// The later waves whose nodes may start early, during `wave`. No node starts across a gate.
    private func wavesToJoin(_ wave: Wave, in run: RunView) -> ArraySlice<Wave> {
        guard run.spec.gates.waves.isEmpty else { return [] }
        let last = run.spec.lastWave ?? .max
        let coming = run.spec.waves.dropFirst(run.waveIndex + 1).prefix {
            !$0.isCanary && $0.version == wave.version && $0.number <= last
        }
        // No node starts ahead of a task that comes before its wave.
        let firstAfterTask = coming.indices.first { run.recorded.dueTask(before: run.spec.waves[$0...]) != nil }
        return coming[..<(firstAfterTask ?? coming.endIndex)]
    }

    /// Picks nodes of later waves that might start now. Slow nodes come first, so that the run ends sooner.
    ///
    /// - Returns: the picked `nodes`. `holds` tells what blocks each blocked node, such as a PDB.
    private func earlyStartCandidates(
        _ waves: ArraySlice<Wave>,
        _ cluster: WatchedClusterCache,
        in run: RunView
    ) -> (nodes: [String], holds: [String: QuickDrainBlockerCheck.DrainBlocker]) {
        let slow = run.spec.expected.slowNodes
        var precheck = run.spec.waivers.isEmpty ? makePrecheck(for: cluster, in: run) : nil
        var holds = blockingLimits
        func isHeld(_ node: String) -> Bool {
            if let hold = holds[node], precheck?.stillBlocks(hold) == true { return true }
            holds[node] = precheck?.blockingLimit(on: node)
            return holds[node] != nil
        }
        let holdsControlPlane =
            run.startsWithWorker && run.currentWave.map { PlaybookTest.isPlaybookUntested(for: $0, in: run) } == true
        var selected: [String] = []
        func call(_ candidates: some Sequence<String>) {
            for node in candidates {
                if selected.count == Self.maxEarlyStartCandidates { return }
                guard run.nodes[node]?.phase == .pending, !isHeld(node), Self.mayStartEarly(node, cluster, in: run),
                    InPlaceProof.mayStartEarly(node, cluster, in: run),
                    !(holdsControlPlane && run.session.liveControlPlaneNodes.contains(node))
                else { continue }
                if run.comparison.services.backendLosingItsServers(with: selected + [node], in: run) == nil {
                    selected.append(node)
                }
            }
        }
        let coming = waves.lazy.flatMap(\.nodes)
        if !slow.isEmpty {
            call(coming.filter { slow[$0] != nil }.sorted { slow[$1, default: .zero] < slow[$0, default: .zero] })
        }
        call(coming.filter { slow[$0] == nil })
        return (SharedServiceOrder.withoutUsersOfLeavingServers(selected, cluster, in: run), holds)
    }

    private func makePrecheck(for cluster: WatchedClusterCache, in run: RunView) -> QuickDrainBlockerCheck {
        let draining = run.nodes.filter(\.value.mayStillBeDrained).map(\.key)
        return QuickDrainBlockerCheck(
            cluster,
            defaultBudget: run.spec.defaultBudget,
            healthyBefore: run.recorded.healthyPodsAtWaveStart,
            draining: draining
        )
    }

    /// True if the node may start before its planned wave. A node that is deleted, blocked or already upgraded is
    /// handled in its own wave.
    static func mayStartEarly(_ node: String, _ cluster: WatchedClusterCache, in run: RunView) -> Bool {
        guard let liveNode = cluster.node(node), !ExternalChanges.isBlockedExternally(node, cluster, in: run) else {
            return false
        }
        return run.wantedVersion.map { !cluster.isExactly(at: $0, liveNode) } ?? true
    }

    /// True if a workload has lacked healthy pods for longer than its recovery timeout. No node then starts before its
    /// planned wave.
    private mutating func hasOverdueRecovery(_ cluster: WatchedClusterCache, in run: RunView) -> Bool {
        let missing = run.shortfalls(in: cluster, nodesAreOut: true).map(\.workload)
        shortfallSince = missing.reduce(into: [:]) { since, workload in
            since[workload] = shortfallSince[workload] ?? run.now
        }
        return shortfallSince.values.contains {
            run.now > run.deadline(for: run.spec.timeouts.recover, since: $0)
        }
    }
}

extension RunEffect {
    var isEarlyStartProof: Bool { if case .validateEarlyStart = self { true } else { false } }
}
