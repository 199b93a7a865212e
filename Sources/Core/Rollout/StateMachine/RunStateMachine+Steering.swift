import Planning

/// Puts a `PreferNoSchedule` taint (the steering taint) on nodes that still await maintenance. Replacement pods then
/// prefer nodes from which they need not be evicted again.
extension RunStateMachine {
    /// Updates the `PreferNoSchedule` taints on nodes that await maintenance, and returns the effects to perform now.
    /// An effect that needs the updated taints is delayed until the update is done.
    ///
    /// The taints are set just before a wave is validated against the live cluster. They are removed before the run
    /// ends in any way, or waits for a maintenance window.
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

    /// Puts Evenkeel's `PreferNoSchedule` taint on exactly the nodes in `wanted`. The journal is written first, so that
    /// a resumed run knows the taints that a killed process left behind.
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
    /// True if Evenkeel's `PreferNoSchedule` taints must be removed before this effect. Such an effect either ends the
    /// run, or predicts where the scheduler would put pods.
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
