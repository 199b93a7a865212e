import ClusterModel

/// Aborts a run: the nodes that it has cordoned are uncordoned where that is safe.
extension RunStateMachine {
    func rollBack(_ node: String, _ progress: NodeProgress, _ cluster: WatchedClusterCache) -> [RunEffect] {
        if hasEffectInFlight(node) { return [] }
        if let obstacle = reasonToStayCordoned(node, progress, cluster) {
            return [.record(.leftCordoned(node: node, reason: obstacle))]
        }
        if progress.isMaintained || progress.isUntouched, needsProbe(progress), progress.isCordoned,
            cluster.node(node) != nil
        {
            return [.runProbePod(node: node)]
        }
        if progress.hasFailedInService, progress.podStartCheck != .proven {
            let reason: LocalizableMessage = "no pod has started there since its maintenance"
            return [progress.isCordoned ? .record(.leftCordoned(node: node, reason: reason)) : .cordon(node: node)]
        }
        if progress.isMaintained || progress.isUntouched, recorded.machinesToCompare.contains(node),
            cluster.node(node) != nil
        {
            return [.compareMachine(node: node)]
        }
        if progress.isMaintained { return awaitGates(beforeReturnOf: node)?.effects ?? [.uncordon(node: node)] }
        if progress.isUntouched { return [.uncordon(node: node)] }
        return [.undoStep(node: node, step: progress.stepsToUndo.last ?? 0)]
    }

    /// Returns why an abort of the run must leave the node cordoned. Nil if the node can be uncordoned, possibly after
    /// its playbook steps are undone.
    func reasonToStayCordoned(
        _ node: String,
        _ progress: NodeProgress,
        _ cluster: WatchedClusterCache
    ) -> LocalizableMessage? {
        if !spec.returnsNodes, progress.isMaintained { return "it has left service for good" }
        guard let liveNode = cluster.node(node) else { return nil }
        if let reason = pendingSkips[node] { return reason.text }
        if let workload = progress.failedWorkload, progress.isCordoned {
            return "a pod of \(workload) has failed there"
        }
        if progress.isMaintained {
            if !liveNode.ready { return "its service is done, but it is not Ready" }
            guard let wantedVersion, !cluster.snapshot.satisfies(wantedVersion, on: liveNode) else { return nil }
            return "its service is done, but it is not at \(wantedVersion)"
        }
        let steps = spec.steps[node, default: []]
        let stuck = progress.stepsToUndo.filter { !spec.undoableSteps[node, default: []].contains($0) }
        if let step = stuck.last, step < steps.count {
            let state: LocalizableMessage = step == progress.stepsDone ? "may be half done" : "is done"
            return "step \(step + 1) of \(steps.count), \u{201C}\(steps[step])\u{201D}, \(state) and has no undo"
        }
        return liveNode.ready ? nil : "it is not Ready"
    }
}
