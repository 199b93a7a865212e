import ClusterModel
import PlanModel

/// The work on the nodes of the current wave.
enum WaveWork {
    /// Uncordons the nodes whose drain was interrupted. While the current wave's safety check runs, its nodes stay
    /// cordoned.
    ///
    /// - Parameter start: the pending actions that start the wave.
    static func uncordonInterruptedDrains(while start: [RunEffect], in run: RunView) -> [RunEffect] {
        let present = Set(run.currentWave?.nodes ?? [])
        let isValidating = (start + run.session.inFlight.globalEffects).contains(where: \.leadsToWaveValidation)
        return run.nodes.filter { $0.value.needsDrainValidation && !(isValidating && present.contains($0.key)) }.map(
            \.key
        )
        .sorted()
        .filter { !run.hasEffectInFlight($0) }.map { .uncordon(node: $0) }
    }

    /// How many more nodes may start their playbook now, under `maxOut`. Nodes that were drained in advance wait for a
    /// free slot.
    static func freeMaintenanceSlots(_ cluster: WatchedClusterCache, in run: RunView) -> Int {
        guard run.spec.drainAhead != nil, let maxOut = run.spec.maxOut else { return .max }
        // Failed nodes do not count toward the limit on nodes in maintenance. No step runs on them, and they might stay
        // cordoned for days.
        let inMaintenance = run.nodes.count { name, progress in
            progress.isCordoned && ![.admitted, .draining, .failed, .skipped].contains(progress.phase)
                && (!progress.awaitsFirstStep || run.isPerforming(on: name))
        }
        return max(0, MaintenancePolicy.limit(maxOut, of: cluster.nodes.count) - inMaintenance)
    }

    static func work(on wave: Wave, _ cluster: WatchedClusterCache, in run: inout RunView) -> Decision {
        run.session.firstNode.trackFirstNode(in: wave, cluster, run)
        if WindowWaits.isPausedByWindow(at: run.now, in: run) { return WindowWaits.pause(wave, in: &run) }
        let decision = RuleEvaluator.decide(for: wave.nodes, in: .normal, &run)
        let mayBeDeadlocked = decision.effects.isEmpty && !run.comparison.firstNodeTest.isRunning
        guard mayBeDeadlocked else { return decision }
        let uncordon = run.session.deadlock.uncordonBlockedNode(in: wave, cluster, run)
        // Give the scheduler time to place the pod before the node is cordoned again.
        if !uncordon.effects.isEmpty { run.session.waveStart.postponeValidation(until: run.now + .seconds(10)) }
        return decision.beside(uncordon)
    }

    /// Nodes that began before the run was interrupted continue at once, even if the rest of their wave may not start.
    /// So does a maintained node that was cordoned again to find out whether it makes pods fail.
    static func continueStartedNodes(in run: inout RunView) -> Decision {
        guard let wave = run.currentWave, let cluster = run.cluster, run.recorded.hasBegun(wave) else { return .idle }
        return work(on: wave, cluster, in: &run)
    }
}

extension RunEffect {
    fileprivate var leadsToWaveValidation: Bool {
        switch self {
        case .validateWave, .record(.skipped), .record(.waveFinished): true
        default: false
        }
    }
}
