import PlanModel
import Planning

/// Puts a `PreferNoSchedule` taint on nodes that await maintenance, so that fewer pods are evicted twice.
enum Steering {
    /// Returns `effects`, with an update of the `PreferNoSchedule` taints if needed. Actions that depend on the update
    /// are postponed.
    ///
    /// Evenkeel sets the taints before it validates a wave. It removes them when the run ends or waits for a
    /// maintenance window.
    static func withTaintUpdates(before effects: [RunEffect], in run: RunView) -> [RunEffect] {
        if let taints = taintsForControl(before: effects, in: run) { return taints + effects.filter { !$0.isEviction } }
        let taintEffects: [RunEffect]?
        if effects.contains(where: \.needsTaintsRemoved)
            || (run.session.waveStart.awaitedWindowStart != nil && run.stopReason == nil)
        {
            taintEffects = setTaints(on: [], in: run)
        } else if run.spec.steers, effects.contains(where: \.isProof) {
            taintEffects = setTaints(
                on: PreferNoScheduleTaintPlanner.nodes(of: run.spec.waves, at: run.waveIndex),
                in: run
            )
            // Marking hundreds of nodes takes long. The first wave need not wait, because no node is done that pods could prefer.
            let isFirstWave =
                run.waveIndex == 0 && !run.recorded.isAdmitted && run.nodes.count >= RunView.nodesOfLargeRun
            if isFirstWave, let taintEffects, taintEffects.allSatisfy(\.isSteering) { return taintEffects + effects }
        } else {
            taintEffects = nil
        }
        return taintEffects.map { $0 + effects.filter { !$0.needsTaintsRemoved && !$0.isProof } } ?? effects
    }

    /// The pods of a failed node need nodes without maintenance, so the taints move to the maintained nodes. Only the
    /// pod of a ``SecondTry`` has to go to the suspect.
    private static func taintsForControl(before effects: [RunEffect], in run: RunView) -> [RunEffect]? {
        guard run.spec.steers, run.stopReason != nil, effects.contains(where: \.isEviction) else { return nil }
        if let suspect = run.recorded.suspectedNode, SecondTry(on: suspect, in: run)?.isOpen == true {
            return setTaints(on: Set(run.nodes.keys).subtracting([suspect]), in: run)
        }
        let maintained = Set(run.nodes.keys.filter(run.isBackInService))
        return maintained.isEmpty ? nil : setTaints(on: maintained, in: run)
    }

    /// Puts the `PreferNoSchedule` taint on exactly these nodes. The journal records them first, so that a resumed run
    /// can find the taints after a crash.
    private static func setTaints(on wanted: Set<String>, in run: RunView) -> [RunEffect]? {
        if run.recorded.areTaintsConfirmed, run.recorded.taintedNodes == wanted { return nil }
        if run.session.inFlight.contains(where: \.isSteering) { return [] }
        if !wanted.isSubset(of: run.recorded.taintedNodes) {
            return [.record(.steering(nodes: run.recorded.taintedNodes.union(wanted).sorted()))]
        }
        return [
            .steer(
                nodes: wanted.sorted(),
                taint: run.recorded.areTaintsConfirmed ? [] : wanted.sorted(),
                untaint: run.recorded.taintedNodes.subtracting(wanted).sorted()
            )
        ]
    }
}

extension RunEffect {
    /// True if Evenkeel must remove its `PreferNoSchedule` taints before this action. The taints must not outlive the
    /// run, or distort rebalancing.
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

    fileprivate var isEviction: Bool {
        if case .evict = self { true } else { false }
    }

    fileprivate var isSteering: Bool {
        if case .steer = self { true } else { false }
    }
}
