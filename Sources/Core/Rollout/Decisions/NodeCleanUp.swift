import ClusterModel

/// Returns the nodes whose maintenance does not end normally: failed nodes, and the nodes of an aborted run. Their steps
/// are undone where that is wanted and possible, and a node is uncordoned only if it is fit.
enum NodeCleanUp {
    /// Returns nil if nothing is left to do for the failed node. A changed node then stays cordoned for inspection.
    static func cleanUpFailedNode(
        _ node: String,
        _ progress: NodeProgress,
        _ cluster: WatchedClusterCache,
        in run: RunView
    ) -> Decision? {
        if let isolation = NodeIsolation.isolate(node, progress, cluster, in: run) { return isolation }
        if let failure = progress.failure, failure.isProvisional {
            return .record(.nodeFailed(node: node, phase: failure.phase, reason: failure.reason))
        }
        if let wait = waitForRunningAction(on: node, progress, cluster, in: run) { return wait }
        // The remark says why an earlier part of this clean-up has given the node up.
        guard progress.failure?.phase != .returning, progress.remark == nil, progress.isCordoned else { return nil }
        let undoes = run.recorded.wantsUndo(on: node)
        guard progress.isUntouched else {
            guard undoes, run.recorded.stepWithoutUndo(on: node) == nil, run.pendingSkips[node] == nil,
                run.spec.returnsNodes || !progress.isMaintained
            else { return nil }
            return undoLastStep(on: node, progress, in: run)
        }
        // A step that has undone itself after its failure leaves the node unchanged too.
        if progress.hasFailedInService || progress.isStepUndone && !undoes { return nil }
        if let unfit = awaitFitnessIfNeeded(of: node, cluster, in: run) {
            return run.wantsChecks(on: node) ? unfit : nil
        }
        return act(.uncordon(node: node), progress)
    }

    /// Nil unless the node has taken the API down, and has a step left to undo. Its checks follow when the API is back.
    static func undoWithoutAPI(_ node: String, _ progress: NodeProgress, in run: RunView) -> Decision? {
        guard run.session.surprises.lostAPI.isRolledBackOverSSH(node, in: run), progress.remark == nil,
            run.recorded.wantsUndo(on: node),
            run.recorded.stepWithoutUndo(on: node) == nil, let step = progress.stepsToUndo.last
        else { return nil }
        let isUndoing = run.session.inFlight.effects(on: node).contains {
            if case .undoStep = $0 { true } else { false }
        }
        let undo = act(.undoStep(node: node, step: step), progress)
        return isUndoing ? Decision(wait: undo.wait) : undo
    }

    static func rollBack(
        _ node: String,
        _ progress: NodeProgress,
        _ cluster: WatchedClusterCache,
        in run: RunView
    ) -> Decision {
        if let wait = waitForRunningAction(on: node, progress, cluster, in: run) { return wait }
        if progress.hasFailedInService, !progress.isCordoned || run.isUncordonedSuspect(node, cluster) {
            return act(.cordon(node: node), progress)
        }
        if let reason = reasonToStayCordoned(node, progress, cluster, in: run) {
            return .record(.leftCordoned(node: node, reason: reason))
        }
        if progress.isInPlace, !progress.isMaintained,
            let drain = NodeIsolation.isolate(node, progress, cluster, in: run)
        {
            return drain
        }
        guard progress.isMaintained || progress.isUntouched else { return undoLastStep(on: node, progress, in: run) }
        return awaitFitnessIfNeeded(of: node, cluster, in: run)
            ?? (progress.isMaintained ? run.session.gates.awaitGates(beforeReturnOf: node, in: run) : nil)
            ?? act(.uncordon(node: node), progress)
    }

    /// Returns why an abort leaves the node cordoned without any check.
    private static func reasonToStayCordoned(
        _ node: String,
        _ progress: NodeProgress,
        _ cluster: WatchedClusterCache,
        in run: RunView
    ) -> LocalizableMessage? {
        if !run.spec.returnsNodes, progress.isMaintained { return "the node was permanently removed from service" }
        guard let liveNode = cluster.node(node) else { return nil }
        if let reason = run.pendingSkips[node] { return reason.text }
        if let workload = progress.failedWorkload { return "a pod of \(workload) failed on the node" }
        // No check of a cordoned node can show that such a fault is gone.
        if progress.hasFailedInService, let failure = progress.failure { return failure.reason }
        if progress.isMaintained { return nil }
        if progress.isUntouched, !liveNode.ready, !run.recorded.needsChecks(node) { return "the node is not Ready" }
        return run.recorded.stepWithoutUndo(on: node)
    }

    private static func awaitFitnessIfNeeded(
        of node: String,
        _ cluster: WatchedClusterCache,
        in run: RunView
    ) -> Decision? {
        run.spec.returnsNodes && run.recorded.needsChecks(node)
            ? NodeFitness.awaitFitness(of: node, cluster, in: run) : nil
    }

    private static func undoLastStep(on node: String, _ progress: NodeProgress, in run: RunView) -> Decision {
        guard let pods = run.podsToLeave(node), pods > 0,
            run.cluster?.node(node)?.ready == true
        else {
            if let reason = run.session.commands.failedBeforeDrain[node] {
                return .record(.leftCordoned(node: node, reason: reason))
            }
            return run.session.commands.awaitBeforeDrain(of: node, in: run)
                ?? act(.undoStep(node: node, step: progress.stepsToUndo.last ?? 0), progress)
        }
        let since = max(progress.phaseStartedAt, run.recorded.evictedPods[node]?.last?.at ?? progress.phaseStartedAt)
        let end = run.deadline(for: min(NodeIsolation.isolationTimeout, run.spec.timeouts.drain), since: since)
        let reason: LocalizableMessage = "the rollback did not run, because the node still has \(pods, "pod")"
        return .wait(
            Wait(
                "evicting the remaining pods",
                since: since,
                deadline: Wait.Deadline(end, then: .leftCordoned(node: node, reason: reason))
            )
        )
    }

    /// A check is repeated until the node is fit, so its wait keeps the deadline.
    private static func waitForRunningAction(
        on node: String,
        _ progress: NodeProgress,
        _ cluster: WatchedClusterCache,
        in run: RunView
    ) -> Decision? {
        guard run.hasEffectInFlight(node), let effect = run.session.inFlight.effects(on: node).first else { return nil }
        let isChecking = run.session.inFlight.effects(on: node).allSatisfy(\.isCheck) && run.wantsChecks(on: node)
        return (isChecking ? NodeFitness.awaitFitness(of: node, cluster, in: run) : nil)
            ?? Decision(wait: act(effect, progress).wait)
    }

    /// Returns the action, with a wait that is named after it.
    private static func act(_ effect: RunEffect, _ progress: NodeProgress) -> Decision {
        let reason: LocalizableMessage =
            switch effect {
            case .undoStep: "rolling back the playbook steps"
            case .cordon: "cordoning"
            case .evict, .delete, .evacuate: "evicting the remaining pods"
            case .uncordon: "uncordoning"
            default: "waiting for the node's last action to finish"
            }
        return .wait(Wait(reason, since: progress.phaseStartedAt, deadline: nil), doing: [effect])
    }
}

extension RunEffect {
    fileprivate var isCheck: Bool {
        switch self {
        case .runProbePod, .compareMachine: true
        default: false
        }
    }
}
