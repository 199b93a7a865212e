import ClusterModel
import PlanModel

struct CarryOutPermanentSkips: RunRule {
    func decide(in run: inout RunView) -> Decision? {
        NodeSkips.permanentSkipEffects(in: run).map { Decision(effects: $0) }
    }
}

struct RecordPendingSkips: RunRule {
    func decide(in run: inout RunView) -> Decision? {
        let skips = run.pendingSkips.sorted { $0.key < $1.key }
        guard !skips.isEmpty, run.currentWave != nil, run.cluster != nil else { return nil }
        return Decision(effects: skips.map { .record(.skipped(node: $0.key, because: $0.value)) })
    }
}

/// While a maintained node looks broken, no wave and no task starts.
struct WaitForReturnedNodes: RunRule {
    func decide(in run: inout RunView) -> Decision? {
        guard let cluster = run.cluster else { return nil }
        let started = PodStartCheck.firstPodStartEffects(cluster, in: run)
        if !started.isEmpty { return Decision(effects: started) }
        PodTracking.trackOtherOutages(cluster, in: &run)
        guard let wait = run.comparison.returnedNodes.waitForSuspectNode(in: run) else { return nil }
        guard var wave = run.currentWave else { return .wait(wait) }
        if !run.recorded.isAdmitted {
            // While the run waits for a maintenance window, it holds no lock. Users may then make nodes NotReady on
            // purpose, so such nodes do not fail.
            if !run.recorded.hasBegun(wave),
                let window = WaitForWindow().decide(before: UpcomingWork.upcomingWork(wave, cluster, in: run), in: &run)
            {
                return window
            }
            run.session.waveStart.resetTimeout()
        }
        wave.nodes = run.nodeCounts.unrecovered
        return Decision.wait(wait, doing: WaveWork.uncordonInterruptedDrains(while: [], in: run)).beside(
            WaveWork.work(on: wave, cluster, in: &run)
        )
    }
}

/// After the last wave, a person must look at the nodes that are not done.
struct HaltForFailedNodes: RunRule {
    func decide(in run: inout RunView) -> Decision? {
        guard run.currentWave == nil else { return nil }
        let failed = run.nodes.filter { $0.value.phase == .failed || $0.value.isUnreachable || $0.value.lacksImage }
        let needsPerson =
            !run.spec.isUnattended || run.nodes.values.contains { $0.hasFailedAfterDrain || $0.needsUncordon }
        guard let (node, progress) = failed.min(by: { $0.key < $1.key }), needsPerson else { return nil }
        let reason: LocalizableMessage = "\(node): \(progress.failure?.reason ?? progress.remark ?? "failed")"
        if run.nodes.count == 1 { return .record(.halted(reason: reason)) }
        let others: LocalizableMessage = failed.count > 1 ? "; \(failed.count - 1) of the other nodes also failed" : ""
        return .record(.halted(reason: "no nodes are left to start, but a problem remains on \(reason)\(others)"))
    }
}

/// Runs the playbook's preparation steps on all nodes before the first node is cordoned.
struct PrepareNodes: RunRule {
    func decide(in run: inout RunView) -> Decision? {
        let unprepared = run.spec.nodesToPrepare.subtracting(run.recorded.preparedNodes)
        guard !unprepared.isEmpty, !run.spec.onlyFinishesStartedNodes, let wave = run.currentWave,
            let cluster = run.cluster
        else { return nil }
        // In an upgrade through several versions, a node appears in more than one wave. A node that was deleted from
        // the cluster is skipped when its wave comes.
        var seen: Set<String> = []
        let waiting = run.spec.waves.dropFirst(run.waveIndex).flatMap(\.nodes).filter { node in
            unprepared.contains(node) && seen.insert(node).inserted && run.nodes[node]?.phase == .pending
                && cluster.node(node) != nil
        }
        guard let first = waiting.first else { return nil }
        let busy = run.session.inFlight.nodeEffects.count { if case .prepare = $0 { true } else { false } }
        let next = waiting.filter { run.session.inFlight.effects(on: $0).isEmpty }.prefix(
            Self.maxConcurrentNodes - busy
        )
        let others: LocalizableMessage = waiting.count > 1 ? " and \(waiting.count - 1, "other node")" : ""
        let reason: LocalizableMessage = "\(first)\(others): waiting for the playbook's prepare steps"
        let wait = Wait(reason, since: run.startOfWait(for: reason), deadline: nil)
        return Decision.wait(wait).beside(WaveWork.continueStartedNodes(in: &run))
            .adding(next.map { .prepare(node: $0) }).beside(baseline(before: wave, cluster, in: &run))
    }

    /// The preparation of package updates only downloads, so it cannot change what works.
    private func baseline(before wave: Wave, _ cluster: WatchedClusterCache, in run: inout RunView) -> Decision {
        guard run.recorded.changes?.updates?.groups.contains(where: { !$0.packages.isEmpty }) == true else {
            return .idle
        }
        let work = UpcomingWork.upcomingWork(wave, cluster, in: run)
        guard WindowWaits.nextWindowStart(for: work.duration, in: run) == run.now else { return .idle }
        return RecordBaseline().decide(before: work, in: &run) ?? .idle
    }

    /// The number is limited, because all nodes might pull the same images.
    private static let maxConcurrentNodes = 16
}

/// After a canary wave, the cluster must stay as healthy as before for some time.
struct WatchCanary: RunRule {
    func decide(in run: inout RunView) -> Decision? {
        let decision = run.session.canary.watchCanary(&run.comparison.sparePods, in: run)
        if run.session.canary.hasProblem, decision != nil { run.session.waveStart.resetTimeout() }
        return decision?.beside(WaveWork.continueStartedNodes(in: &run))
    }
}

/// The user can execute only a part of a plan, up to a chosen wave.
struct HaltAfterLastWave: RunRule {
    func decide(in run: inout RunView) -> Decision? {
        guard let last = run.spec.lastWave, let wave = run.currentWave, wave.number > last, run.cluster != nil,
            !run.recorded.isAdmitted, !run.recorded.hasBegun(wave)
        else { return nil }
        let end: LocalizableMessage = "wave \(last) is done; stopping as requested"
        guard let failed = run.nodes.filter({ $0.value.phase == .failed }).min(by: { $0.key < $1.key }) else {
            return .record(.halted(reason: end, code: .lastWave))
        }
        return .record(.halted(reason: "\(end), but \(failed.key): \(failed.value.failure?.reason ?? "failed")"))
    }
}

struct CompleteCanary: RunRule {
    func decide(in run: inout RunView) -> Decision? {
        guard !run.recorded.isAdmitted, let wave = run.currentWave, let cluster = run.cluster else { return nil }
        return run.session.canary.insertCanaryIfNeeded(before: wave, cluster, in: run).map { Decision(effects: $0) }
    }
}

/// Runs the work between two waves, such as a `once` step.
struct RunNextTask: RunRule {
    func decide(in run: inout RunView) -> Decision? {
        if run.runningTask != nil { return .idle }
        guard !run.recorded.isAdmitted, let task = run.recorded.nextTask else { return nil }
        if run.cluster == nil { return .idle }
        let (progress, start) = (run.recorded.progress(of: task), Decision(effects: [.runTask(task: task)]))
        if let user = progress.skippedBy {
            return .record(.taskSkipped(task: task, reason: NodeSkipReason.requested(by: user).text))
        }
        // Interrupted work might be half done, and a failed machine might be out of service. So both continue as a
        // node in maintenance does.
        if progress.startedAt != nil, task.machine != nil || !progress.hasFailed {
            return WindowWaits.isPausedByWindow(at: run.now, in: run)
                ? WindowWaits.awaitNextWindow(for: "\(task.title)", mayHalt: true, in: run) : start
        }
        if let node = run.recorded.unfinishedNodes(before: task).first {
            return .record(.halted(reason: "\(task.title) cannot start, because \(node) is not done"))
        }
        let wait = RuleEvaluator.decide(before: UpcomingWork.upcomingWork(task, in: run), in: &run)
        return wait?.beside(WaveWork.continueStartedNodes(in: &run)) ?? start
    }
}

struct RebalancePods: RunRule {
    func decide(in run: inout RunView) -> Decision? {
        Rebalancing.rebalance(in: run)
    }
}

/// The last pods that have moved must be reached too. Each connection ends with its own timeout.
struct WaitForConnections: RunRule {
    func decide(in run: inout RunView) -> Decision? {
        FailingPods.waitForNewPods(on: FailingPods.podsToReach(in: run).compactMap(\.pod.node), in: run).map {
            .wait($0)
        }
    }
}

struct WaitForServicesAtEnd: RunRule {
    func decide(in run: inout RunView) -> Decision? {
        run.comparison.services.awaitServices(since: run.comparison.services.lastChangeAt, in: run)
    }
}

struct FinishRun: RunRule {
    func decide(in run: inout RunView) -> Decision? {
        run.session.gates.awaitGatesAtEnd(in: run) ?? Decision(effects: [.record(.finished), .conclude(.finished)])
    }
}
