import ClusterModel
import PlanModel

/// Starts a wave when the start rules allow it, and the live cluster shows that it is safe.
struct StartWave: RunRule {
    func decide(in run: inout RunView) -> Decision? {
        guard !run.recorded.isAdmitted, let wave = run.currentWave else { return nil }
        guard let cluster = run.cluster else { return .idle }
        let start =
            RuleEvaluator.decide(before: UpcomingWork.upcomingWork(wave, cluster, in: run), in: &run)
            ?? run.session.waveStart.requestValidation(of: wave, cluster, in: run)
        return start.adding(WaveWork.uncordonInterruptedDrains(while: start.effects, in: run)).beside(
            WaveWork.continueStartedNodes(in: &run)
        )
    }

}

/// Maintains the nodes of a wave. The wave ends when they are finished, and the workloads are as healthy as before.
struct WorkOnWave: RunRule {
    func decide(in run: inout RunView) -> Decision? {
        guard var wave = run.currentWave else { return nil }
        guard let cluster = run.cluster else { return .idle }
        wave.nodes = run.nodeCounts.unrecovered
        var decision = WaveWork.work(on: wave, cluster, in: &run)
        if let wait = run.session.commands.waitForAfterReturn(in: run) { return Decision.wait(wait).beside(decision) }
        if wave.nodes.allSatisfy({ run.isFinished($0) }) {
            decision.wait = waitForRecovery(in: run, cluster)
            let lastReturn = wave.nodes.filter { run.nodes[$0]?.phase == .returned }.compactMap {
                run.nodes[$0]?.phaseStartedAt
            }.max()
            if decision.wait == nil,
                let services = lastReturn.flatMap({ run.comparison.services.awaitServices(since: $0, in: run) })
            {
                decision = services.beside(decision)
            }
            if decision.wait == nil, !run.session.inFlight.contains(where: \.blocksWaveEnd) {
                let starts = run.session.earlyStarts.slowNodeStarts(after: wave, cluster, in: run)
                return decision.beside(starts.isIdle ? .record(.waveFinished(wave: wave.number)) : starts)
            }
        }
        decision = decision.beside(run.session.recovery.recordRecoveries(in: wave, cluster, run))
        return run.spec.onlyFinishesStartedNodes
            ? decision : decision.beside(run.session.earlyStarts.earlyStarts(during: wave, cluster, in: run))
    }

    /// The timeout restarts whenever a node of the wave enters a new phase. This includes recovered nodes, because
    /// their workloads might lose pods again.
    private func waitForRecovery(in run: RunView, _ cluster: WatchedClusterCache) -> Wait? {
        guard let wave = run.currentWave, let missing = run.shortfallAfterWave(in: cluster) else { return nil }
        let (reason, since) = (
            StuckPods.text(missing, in: run), wave.nodes.compactMap { run.nodes[$0]?.phaseStartedAt }.max() ?? run.now
        )
        let end = run.deadline(for: run.spec.timeouts.recover, since: since)
        return Wait(
            reason,
            since: since,
            deadline: Wait.Deadline(end, then: .halted(reason: "after wave \(wave.number), \(reason)"))
        )
    }
}

extension RunEffect {
    /// True if the current wave cannot finish while this action is in progress.
    fileprivate var blocksWaveEnd: Bool {
        switch self {
        case .prepare, .cordon, .evict, .delete, .runStep, .undoStep, .uncordon, .validateEarlyStart, .copyNodeMetadata,
            .evacuate,
            .deleteNode,
            .runProbePod, .deleteProbePod:
            true
        default: false
        }
    }
}
