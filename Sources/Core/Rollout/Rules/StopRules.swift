import ClusterModel
import PlanModel

/// A script outlives the process that has started it. So a task is not given up while its script still runs: no cordon
/// would keep the next wave, or the next run, from starting beside it.
struct WaitForEarlierScript: RunRule {
    func decide(in run: inout RunView) -> Decision? {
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
    func decide(in run: inout RunView) -> Decision? {
        guard run.isAborting else { return nil }
        guard run.cluster != nil else { return .idle }
        let owned = run.recorded.cordonedNodes.filter { run.nodes[$0]?.remark == nil }
        if owned.isEmpty, run.hasOnlyCancellableEffects { return .record(.aborted) }
        return RuleEvaluator.decide(for: owned, in: .abort, &run)
    }
}

/// Halts a stopping run as soon as no node has an action or a wait left.
struct StopRun: RunRule {
    func decide(in run: inout RunView) -> Decision? {
        guard let reason = run.stopReason else { return nil }
        // A first node that has failed keeps its place, so that no other node gets the playbook.
        if let wave = run.currentWave, let cluster = run.cluster,
            run.session.firstNode.name.flatMap({ run.nodes[$0]?.phase }) != .failed
        {
            run.session.firstNode.trackFirstNode(in: wave, cluster, run)
        }
        let nodes = RuleEvaluator.decide(
            for: run.recorded.nodeToUndo.map { [$0] } ?? run.currentWave?.nodes ?? [],
            in: run.recorded.stopsAfterCurrentStep ? .stopSoon : .stop,
            &run
        )
        let isDone = nodes.isIdle && run.hasOnlyCancellableEffects
        guard isDone || run.session.surprises.lostAPI.allowsHalt(in: run) else { return nodes }
        return .record(.halted(reason: reason, code: run.recorded.stopsOnRequest ? .interrupted : .other))
    }
}

struct ReleaseNode: NodeRule {
    func decide(for node: NodeInWave, in run: RunView) -> Decision? {
        .wait(
            node.wait(for: "uncordoning"),
            doing: run.hasEffectInFlight(node.name) ? [] : [.uncordon(node: node.name)]
        )
    }
}

struct CleanUpFailedNode: NodeRule {
    func decide(for node: NodeInWave, in run: RunView) -> Decision? {
        guard let cluster = run.cluster else {
            if let undo = NodeCleanUp.undoWithoutAPI(node.name, node.progress, in: run) { return undo }
            let hasWork =
                node.progress.isUntouched || node.progress.isSuspected || run.recorded.wantsUndo(on: node.name)
            return hasWork && !run.spec.isWithoutAPI ? .wait(node.wait(for: "the cluster is unreachable")) : nil
        }
        return NodeCleanUp.cleanUpFailedNode(node.name, node.progress, cluster, in: run)
    }
}

struct RollBackNode: NodeRule {
    func decide(for node: NodeInWave, in run: RunView) -> Decision? {
        run.cluster.map { NodeCleanUp.rollBack(node.name, node.progress, $0, in: run) }
    }
}
