import Planning

/// Puts a `PreferNoSchedule` taint (the steering taint) on nodes that still await maintenance. Replacement pods then
/// prefer nodes from which they need not be evicted again.
extension RunStateMachine {
    /// Adds the actions that update Evenkeel's `PreferNoSchedule` taint to `effects`, the actions that the run wants to
    /// perform. The taint makes the scheduler avoid nodes that await maintenance. Actions that depend on the taints are
    /// delayed until the update is done.
    ///
    /// The taints are set just before the run checks that a wave is safe to start. They are removed before the run
    /// ends, and before it waits for a maintenance window.
    func steering(before effects: [RunEffect]) -> [RunEffect] {
        let taintEffects: [RunEffect]?
        if effects.contains(where: \.needsTaintsRemoved) || (awaitedWindowStart != nil && stopReason == nil) {
            taintEffects = steer(to: [])
        } else if spec.steers, effects.contains(where: \.isProof) {
            taintEffects = steer(to: NodesToTaint.nodes(of: spec.waves, at: waveIndex))
        } else {
            taintEffects = nil
        }
        return taintEffects.map { $0 + effects.filter { !$0.needsTaintsRemoved && !$0.isProof } } ?? effects
    }

    /// Puts Evenkeel's `PreferNoSchedule` taint on exactly the nodes in `wanted`. The nodes are written to the journal
    /// before they are tainted. So if Evenkeel is killed, the resumed run knows which nodes may still have the taint.
    private func steer(to wanted: Set<String>) -> [RunEffect]? {
        if areTaintsConfirmed, taintedNodes == wanted { return nil }
        if inFlight.contains(where: \.isSteering) { return [] }
        if !wanted.isSubset(of: taintedNodes) {
            return [.record(.steering(nodes: taintedNodes.union(wanted).sorted()))]
        }
        return [
            .steer(
                nodes: wanted.sorted(),
                taint: areTaintsConfirmed ? [] : wanted.sorted(),
                untaint: taintedNodes.subtracting(wanted).sorted()
            )
        ]
    }
}

extension RunEffect {
    /// True if Evenkeel's `PreferNoSchedule` taints must be removed from the nodes before this action. An action that
    /// ends the run must leave no taints behind. An action that chooses a pod to move predicts the scheduler's choice,
    /// which the taints would change.
    fileprivate var needsTaintsRemoved: Bool {
        switch self {
        case .record(.halted), .record(.finished), .record(.aborted), .conclude, .rebalance: true
        default: false
        }
    }

    var isProof: Bool {
        switch self {
        case .validateWave, .validateEarlyStart: true
        default: false
        }
    }

    fileprivate var isSteering: Bool {
        if case .steer = self { true } else { false }
    }
}
