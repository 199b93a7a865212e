import Planning

/// Puts a `PreferNoSchedule` taint (the steering taint) on nodes that still await maintenance. Replacement pods then
/// prefer nodes from which they need not be evicted again.
extension RunStateMachine {
    /// Returns `effects`, the run's next actions, together with any needed update of Evenkeel's `PreferNoSchedule`
    /// taints. The taints steer new pods away from nodes that await maintenance. Actions that depend on the taints are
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
    /// True if Evenkeel's `PreferNoSchedule` taints must be removed from the nodes before this action. This applies to
    /// the end of the run, which must leave no taints behind. It also applies to rebalancing, which predicts where the
    /// scheduler will put a pod. The taints would change the scheduler's choice.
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
