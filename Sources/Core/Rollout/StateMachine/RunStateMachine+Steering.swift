import Planning

/// Marking the nodes that are still to come, so that pods land where they may stay.
extension RunStateMachine {
    /// What is to be done by now, where marks have to be set or taken away before some of `effects` are.
    ///
    /// They are set right before a wave's proof, and gone before the run ends in whatever way, or waits for a window.
    func steering(before effects: [RunEffect]) -> [RunEffect] {
        let taintEffects: [RunEffect]?
        if effects.contains(where: \.needsTaintsRemoved) || (awaitedWindowStart != nil && stopReason == nil) {
            taintEffects = steer(to: [])
        } else if spec.steers, effects.contains(where: \.isProof) {
            taintEffects = steer(to: PendingMaintenanceTaintTargets.nodes(of: spec.waves, at: waveIndex))
        } else {
            taintEffects = nil
        }
        return taintEffects.map { $0 + effects.filter { !$0.needsTaintsRemoved && !$0.isProof } } ?? effects
    }

    /// The journal first: a mark that a killed run leaves behind is known to the one that goes on.
    private func steer(to wanted: Set<String>) -> [RunEffect]? {
        if areTaintsConfirmed, taintedNodes == wanted { return nil }
        if inFlight.contains(where: \.isSteering) { return [] }
        if !wanted.isSubset(of: taintedNodes) {
            return [.record(.steering(nodes: taintedNodes.union(wanted).sorted()))]
        }
        return [
            .steer(
                nodes: wanted.sorted(),
                mark: areTaintsConfirmed ? [] : wanted.sorted(),
                unmark: taintedNodes.subtracting(wanted).sorted()
            )
        ]
    }
}

extension RunEffect {
    /// Ends the run, or looks where the scheduler would put pods.
    fileprivate var needsTaintsRemoved: Bool {
        switch self {
        case .record(.halted), .record(.finished), .record(.aborted), .conclude, .rebalance: true
        default: false
        }
    }

    var isProof: Bool {
        switch self {
        case .prove, .proveEarlyStart: true
        default: false
        }
    }

    fileprivate var isSteering: Bool {
        if case .steer = self { true } else { false }
    }
}
