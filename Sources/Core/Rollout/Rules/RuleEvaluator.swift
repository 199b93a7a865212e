import ClusterModel
import PlanModel

/// Asks the ``Rules``, and turns their decisions into effects, timeouts and one timer.
enum RuleEvaluator {
    /// Waivers and holds expire without an event, so the run decides at least this often.
    private static let maxDecisionInterval: Duration = .seconds(60)

    /// Returns the actions to perform now. Actions that are already in progress are not requested again.
    static func nextEffects(in run: inout RunView) -> [RunEffect] {
        run.session.nodeWaits.removeAll(keepingCapacity: true)
        guard run.conclusion == nil else {
            run.session.runWait = nil
            return []
        }
        var (started, waits) = ([RunEffect](), [Wait]())
        for rule in Rules.background {
            let decision = rule.decide(in: &run)
            // The next attempt of a check is the only action that starts although it counts as in progress.
            let attempts = decision.effects.filter { rule is RepeatChecks && run.session.checks[$0] != nil }
            for effect in attempts { run.session.checks.beginAttempt(of: effect) }
            started += attempts + start(effects(of: decision, in: run), in: &run)
            waits += decision.otherWaits + [decision.wait].compactMap(\.self)
        }
        var decision = decideForRun(in: &run)
        decision = run.session.commands.awaitAfterReturn(before: effects(of: decision, in: run), in: run) ?? decision
        run.session.runWait = decision.wait?.description
        let wanted = start(
            Steering.withTaintUpdates(
                before: effects(of: decision, in: run).filter { !run.session.inFlight.contains($0) },
                in: run
            ),
            in: &run
        )
        if wanted.contains(where: \.isProof) { run.session.waveStart.recordRequest(at: run.now) }
        let timers = (waits + decision.otherWaits + [decision.wait].compactMap(\.self)).compactMap {
            $0.timer(after: run.now)
        }
        return started + wanted + [.wake(at: timers.reduce(run.now + Self.maxDecisionInterval, min))]
    }

    private static func effects(of decision: Decision, in run: RunView) -> [RunEffect] {
        decision.wait?.timeout(at: run.now).map { [.record($0)] } ?? decision.effects
    }

    /// Marks the actions as in progress, and returns those that were not.
    private static func start(_ effects: [RunEffect], in run: inout RunView) -> [RunEffect] {
        var started: [RunEffect] = []
        for effect in effects where !run.session.inFlight.contains(effect) {
            if !effect.isImmediate { run.session.inFlight.insert(effect) }
            started.append(effect)
        }
        return started
    }

    private static func decideForRun(in run: inout RunView) -> Decision {
        for rule in Rules.run { if let decision = rule.decide(in: &run) { return decision } }
        return .idle
    }

    /// Returns nil if the wave or the task may start now.
    static func decide(before work: UpcomingWork, in run: inout RunView) -> Decision? {
        for rule in Rules.start { if let decision = rule.decide(before: work, in: &run) { return decision } }
        return nil
    }

    /// Decides for each of the nodes, and keeps their waits. If a wait has timed out, no other action starts.
    static func decide(for names: [String], in mode: RunPauseOrStopMode, _ run: inout RunView) -> Decision {
        let shared = ValuesSharedByWaveNodes(names, mode, in: run)
        var (all, timeouts) = (Decision.idle, [RunEffect]())
        for name in names {
            guard let progress = run.session.firstNode.progressForTimeouts(of: name, in: run) else { continue }
            let decision = decide(for: NodeInWave(name, progress, shared, in: run), in: run)
            all.effects += decision.effects
            guard let wait = decision.wait else { continue }
            run.session.nodeWaits[name] = wait.description
            if let event = wait.timeout(at: run.now) { timeouts.append(.record(event)) }
            all.otherWaits.append(wait)
        }
        if !timeouts.isEmpty { all.effects = timeouts }
        return all
    }

    private static func decide(for node: NodeInWave, in run: RunView) -> Decision {
        let (progress, mode) = (node.progress, node.wave.mode)
        guard run.stopReason == nil || progress.needsUncordon else { return .idle }
        if mode != .abort, let effects = NodeSkips.skipOnRequest(node.name, progress, in: run) {
            return Decision(effects: effects)
        }
        if mode == .normal, progress.needsDrainValidation { return .idle }
        for rule in Rules.node(for: NodeAction.next(progress, on: mode)) {
            if let decision = rule.decide(for: node, in: run) { return decision }
        }
        return .idle
    }
}

extension RunEffect {
    /// True if this action needs no result, such as setting a timer. Such an action is never tracked as in progress, so
    /// the state machine may request it repeatedly.
    fileprivate var isImmediate: Bool {
        switch self {
        case .wake, .conclude: true
        default: false
        }
    }

    /// True if the action changes nothing, or can safely be repeated later. So a run may end without waiting for such
    /// an action to finish.
    var isCancellable: Bool {
        switch self {
        case .checkGate, .validateWave, .validateEarlyStart, .prepare, .rebalance: true
        default: false
        }
    }
}
