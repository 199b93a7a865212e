import ClusterModel
import Planning

/// Starts a wave when the start rules allow it, and the live cluster shows that it is safe.
struct StartWave: RunRule {
    func decide(in run: inout RunStateMachine) -> Decision? {
        guard !run.recorded.isAdmitted, let wave = run.currentWave else { return nil }
        guard let cluster = run.cluster else { return .idle }
        let start = run.decide(before: run.upcomingWork(wave, cluster)) ?? validate(wave, cluster, in: &run)
        return start.adding(run.uncordonInterruptedDrains(while: start.effects)).beside(
            run.continueStartedNodes(of: wave, cluster)
        )
    }

    private func validate(_ wave: Wave, _ cluster: WatchedClusterCache, in run: inout RunStateMachine) -> Decision {
        if let skips = run.skipEffects(in: wave, cluster) { return Decision(effects: skips) }
        // The checks of this wave are only beginning, so the failure of an earlier wave no longer counts.
        if run.session.waitingSince == nil { run.session.validationFailure = nil }
        let since = run.session.waitingSince ?? run.now
        run.session.waitingSince = since
        let due = max(
            run.session.nextValidationAt,
            run.session.validationCooldownEnd,
            run.reopeningDeadline(cluster) ?? run.now
        )
        let reason: LocalizableMessage? = run.session.validationFailure.map {
            "wave \(wave.number) cannot start yet: \($0)"
        }
        let timeout = run.session.inFlight.isEmpty ? run.postponeOrHalt(wave) : nil
        let wait = Wait(
            reason ?? "wave \(wave.number) is checked on the live cluster",
            since: since,
            deadline: run.validationDeadline.map { Wait.Deadline($0, then: timeout) },
            recheckAt: [due]
        )
        return .wait(wait, doing: run.now < due ? [] : [.validateWave(wave: wave.number)])
    }
}

/// Maintains the nodes of a wave. The wave ends when they are finished, and the workloads are as healthy as before.
struct WorkOnWave: RunRule {
    func decide(in run: inout RunStateMachine) -> Decision? {
        guard var wave = run.currentWave else { return nil }
        guard let cluster = run.cluster else { return .idle }
        wave.nodes = run.nodeCounts().unrecovered
        var decision = run.work(on: wave, cluster)
        if let wait = run.waitForAfterReturn { return Decision.wait(wait).beside(decision) }
        if wave.nodes.allSatisfy({ run.isFinished($0) }) {
            decision.wait = waitForRecovery(in: run, cluster)
            let lastReturn = wave.nodes.filter { run.nodes[$0]?.phase == .returned }.compactMap {
                run.nodes[$0]?.phaseStartedAt
            }.max()
            if decision.wait == nil, let services = lastReturn.flatMap(run.awaitServices) {
                decision = services.beside(decision)
            }
            if decision.wait == nil, !run.session.inFlight.contains(where: \.blocksWaveEnd) {
                let starts = run.slowNodeStarts(after: wave, cluster)
                return decision.beside(starts.isIdle ? .record(.waveFinished(wave: wave.number)) : starts)
            }
        }
        decision = decision.beside(run.recordRecoveries(in: wave, cluster))
        return run.spec.onlyFinishesStartedNodes ? decision : decision.beside(run.earlyStarts(during: wave, cluster))
    }

    /// The timeout restarts whenever a node of the wave enters a new phase. This includes recovered nodes, because
    /// their workloads might lose pods again.
    private func waitForRecovery(in run: RunStateMachine, _ cluster: WatchedClusterCache) -> Wait? {
        guard let wave = run.currentWave, let missing = run.shortfallAfterWave(in: cluster) else { return nil }
        let (reason, since) = (
            run.text(missing), wave.nodes.compactMap { run.nodes[$0]?.phaseStartedAt }.max() ?? run.now
        )
        let end = run.session.watchGaps.deadline(for: run.spec.timeouts.recover, since: since)
        return Wait(
            reason,
            since: since,
            deadline: Wait.Deadline(end, then: .halted(reason: "after wave \(wave.number) \(reason)"))
        )
    }
}

extension RunStateMachine {
    mutating func work(on wave: Wave, _ cluster: WatchedClusterCache) -> Decision {
        trackFirstNode(in: wave, cluster)
        if isPausedByWindow(at: now) { return pause(wave) }
        let decision = decide(for: wave.nodes, in: .normal)
        let mayBeDeadlocked = decision.effects.isEmpty && session.firstNodeTest == nil
        return mayBeDeadlocked ? decision.beside(uncordonBlockedNode(in: wave, cluster)) : decision
    }

    /// Nodes that began before the run was interrupted continue at once, even if the rest of their wave may not start.
    mutating func continueStartedNodes(of wave: Wave, _ cluster: WatchedClusterCache) -> Decision {
        recorded.hasBegun(wave) ? work(on: wave, cluster) : .idle
    }

    /// Postpones a wave whose safety check did not pass in time. The wave goes after the other waves of the same
    /// version. If it cannot be postponed, the run halts.
    fileprivate func postponeOrHalt(_ wave: Wave) -> RunEvent {
        let reason: LocalizableMessage =
            "wave \(wave.number) could not be proven safe in \(DurationFormatter.text(spec.timeouts.recover))"
        let why = session.validationFailure
        let later = spec.waves.dropFirst(waveIndex + 1)
        // Only waves with the same target version may overtake the postponed wave. For example, all waves for 1.35 must
        // finish before 1.36 starts.
        let others = later.prefix { $0.version == wave.version }
        let isFree = !wave.isCanary && !recorded.hasBegun(wave) && !upgradesControlPlane(wave)
        guard isFree, !others.isEmpty, !spec.haltsOnDrift, recorded.replanCount < Self.maxPostponements else {
            return .halted(reason: reason.with(detail: why), code: spec.haltsOnDrift ? .other : .notProven)
        }
        let rest = Array(later.dropFirst(others.count))
        let position: LocalizableMessage =
            rest.isEmpty ? "comes last now" : "comes after the others that go to the same version now"
        return recorded.replanEvent(
            reason: "\(reason), and \(position.with(detail: why))",
            waves: (Array(others) + [wave] + rest).map(PlannedWave.init)
        )
    }

    /// True if the wave upgrades a control plane node. The workers must come after such a wave.
    func upgradesControlPlane(_ wave: Wave) -> Bool {
        guard wave.version != nil, let cluster else { return false }
        return wave.nodes.contains(where: cluster.snapshot.controlPlane.contains)
    }

    /// How many unsafe waves in a row are postponed before the run halts. More than that suggests a problem in the
    /// whole cluster.
    private static let maxPostponements = 2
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
