import ClusterModel
import Planning

/// Asks the ``Rules``, and turns their decisions into effects, timeouts and one timer.
extension RunStateMachine {
    /// Waivers and holds expire without an event, so the run decides at least this often.
    private static let maxDecisionInterval: Duration = .seconds(60)

    /// Describes what the node's maintenance is waiting for. Nil before the node's wave, and when the node is finished.
    package func waitDescription(of node: String) -> WaitDescription? { session.nodeWaits[node] }

    /// Describes what keeps the next wave or task from starting, or the current wave from ending.
    package func waveWaitDescription() -> WaitDescription? { session.runWait }

    /// Returns the actions to perform now. Actions that are already in progress are not requested again.
    mutating func nextEffects() -> [RunEffect] {
        session.nodeWaits.removeAll(keepingCapacity: true)
        guard conclusion == nil else {
            session.runWait = nil
            return []
        }
        var (started, waits) = ([RunEffect](), [Wait]())
        for rule in Rules.background {
            let decision = rule.decide(in: &self)
            // The next attempt of a check is the only action that starts although it counts as in progress.
            let attempts = decision.effects.filter { rule is RepeatChecks && session.checks[$0] != nil }
            for effect in attempts { session.checks[effect]?.isRunning = true }
            started += attempts + start(effects(of: decision))
            waits += decision.otherWaits + [decision.wait].compactMap(\.self)
        }
        var decision = decideForRun()
        decision = awaitAfterReturn(before: effects(of: decision)) ?? decision
        session.runWait = decision.wait?.description
        let wanted = start(withTaintUpdates(before: effects(of: decision).filter { !session.inFlight.contains($0) }))
        if wanted.contains(where: \.isProof) { session.validationRequestedAt = now }
        let timers = (waits + decision.otherWaits + [decision.wait].compactMap(\.self)).compactMap {
            $0.timer(after: now)
        }
        return started + wanted + [.wake(at: timers.reduce(now + Self.maxDecisionInterval, min))]
    }

    private func effects(of decision: Decision) -> [RunEffect] {
        decision.wait?.timeout(at: now).map { [.record($0)] } ?? decision.effects
    }

    /// Marks the actions as in progress, and returns those that were not.
    private mutating func start(_ effects: [RunEffect]) -> [RunEffect] {
        var started: [RunEffect] = []
        for effect in effects where !session.inFlight.contains(effect) {
            if !effect.isImmediate { session.inFlight.insert(effect) }
            started.append(effect)
        }
        return started
    }

    private mutating func decideForRun() -> Decision {
        for rule in Rules.run { if let decision = rule.decide(in: &self) { return decision } }
        return .idle
    }

    /// Returns nil if the wave or the task may start now.
    mutating func decide(before work: UpcomingWork) -> Decision? {
        for rule in Rules.start { if let decision = rule.decide(before: work, in: &self) { return decision } }
        return nil
    }

    /// Decides for each of the nodes, and keeps their waits. If a wait has timed out, no other action starts.
    mutating func decide(for names: [String], in mode: RunPauseOrStopMode) -> Decision {
        let shared = ValuesSharedByWaveNodes(names, mode, in: self)
        var (all, timeouts) = (Decision.idle, [RunEffect]())
        for name in names {
            guard let progress = progressForTimeouts(of: name) else { continue }
            let decision = decide(for: NodeInWave(name, progress, shared, in: self))
            all.effects += decision.effects
            guard let wait = decision.wait else { continue }
            session.nodeWaits[name] = wait.description
            if let event = wait.timeout(at: now) { timeouts.append(.record(event)) }
            all.otherWaits.append(wait)
        }
        if !timeouts.isEmpty { all.effects = timeouts }
        return all
    }

    private func decide(for node: NodeInWave) -> Decision {
        let (progress, mode) = (node.progress, node.wave.mode)
        guard stopReason == nil || progress.needsUncordon else { return .idle }
        if mode != .abort, let effects = skipOnRequest(node.name, progress) { return Decision(effects: effects) }
        if mode == .normal, progress.needsDrainValidation { return .idle }
        for rule in Rules.node(for: NodeAction.next(progress, on: mode)) {
            if let decision = rule.decide(for: node, in: self) { return decision }
        }
        return .idle
    }

    /// Returns when the run began to wait for this reason.
    func startOfWait(for reason: LocalizableMessage) -> Instant {
        session.runWait.flatMap { $0.reason == reason ? $0.since : nil } ?? now
    }

    /// True if an action that would conflict with an uncordon is in progress on the node.
    func hasEffectInFlight(_ node: String) -> Bool {
        session.inFlight.effects(on: node).contains { if case .uncordon = $0 { false } else { true } }
    }

    var hasOnlyCancellableEffects: Bool { !session.inFlight.contains { !$0.isCancellable } }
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
