import ClusterModel
import Planning

/// A script outlives the process that has started it. So a task is not given up while its script still runs: no cordon
/// would keep the next wave, or the next run, from starting beside it.
struct WaitForEarlierScript: RunRule {
    func decide(in run: inout RunStateMachine) -> Decision? {
        guard let task = run.recorded.remainingTasks.first, !run.session.tasksWithoutScript.contains(task) else {
            return nil
        }
        let progress = run.recorded.progress(of: task)
        let isGivenUp = run.isAborting || progress.skippedBy != nil && run.stopReason == nil
        guard progress.startedAt != nil, isGivenUp else { return nil }
        return run.runningTask == nil ? Decision(effects: [.awaitScript(task: task)]) : .idle
    }
}

/// Uncordons the nodes of an aborted run where that is safe.
struct AbortRun: RunRule {
    func decide(in run: inout RunStateMachine) -> Decision? {
        guard run.isAborting else { return nil }
        guard run.cluster != nil else { return .idle }
        let owned = run.recorded.cordonedNodes.filter { run.nodes[$0]?.remark == nil }
        if owned.isEmpty, run.hasOnlyCancellableEffects { return .record(.aborted) }
        return Decision(effects: run.decide(for: owned, in: .abort).effects)
    }
}

/// Halts a stopping run as soon as no node has an action or a wait left.
struct StopRun: RunRule {
    func decide(in run: inout RunStateMachine) -> Decision? {
        guard let reason = run.stopReason else { return nil }
        // A first node that has failed keeps its place, so that no other node gets the playbook.
        if let wave = run.currentWave, let cluster = run.cluster,
            run.session.firstNode.flatMap({ run.nodes[$0]?.phase }) != .failed
        {
            run.trackFirstNode(in: wave, cluster)
        }
        let nodes = run.decide(
            for: run.currentWave?.nodes ?? [],
            in: run.recorded.stopsAfterCurrentStep ? .stopSoon : .stop
        )
        guard nodes.isIdle, run.hasOnlyCancellableEffects else { return Decision(effects: nodes.effects) }
        return .record(.halted(reason: reason, code: run.recorded.stopsOnRequest ? .interrupted : .other))
    }
}

struct ReleaseNode: NodeRule {
    func decide(for node: NodeInWave, in run: RunStateMachine) -> Decision? {
        .wait(
            node.wait(for: "its uncordon"),
            doing: run.hasEffectInFlight(node.name) ? [] : [.uncordon(node: node.name)]
        )
    }
}

struct IsolateFailedNode: NodeRule {
    func decide(for node: NodeInWave, in run: RunStateMachine) -> Decision? {
        run.cluster.flatMap { run.isolate(node.name, node.progress, $0) }
    }
}

struct CleanUpFailedNode: NodeRule {
    func decide(for node: NodeInWave, in run: RunStateMachine) -> Decision? {
        guard let cluster = run.cluster else {
            return node.progress.isUntouched ? .wait(node.wait(for: "the cluster cannot be seen")) : nil
        }
        return run.waitForCleanup(of: node, doing: run.cleanUpFailedNode(node.name, node.progress, cluster))
    }
}

struct RollBackNode: NodeRule {
    func decide(for node: NodeInWave, in run: RunStateMachine) -> Decision? {
        run.cluster.flatMap { run.waitForCleanup(of: node, doing: run.rollBack(node.name, node.progress, $0)) }
    }
}

extension RunStateMachine {
    /// Returns a wait that is named after the node's present action. Nil if the node has none.
    fileprivate func waitForCleanup(of node: NodeInWave, doing effects: [RunEffect]) -> Decision? {
        guard let effect = effects.first ?? session.inFlight.effects(on: node.name).first else { return nil }
        let reason: LocalizableMessage =
            switch effect {
            case .undoStep: "its steps are taken back"
            case .runProbePod: probeBlocker(of: node.name).text()
            case .checkGate(let gate, _): "gate \u{201C}\(gate)\u{201D}"
            case .compareMachine: CompareMachine.reason
            case .cordon: "its cordon"
            case .evict, .delete, .evacuate: "its last pods"
            default: "its uncordon"
            }
        return .wait(node.wait(for: reason), doing: effects)
    }
}
