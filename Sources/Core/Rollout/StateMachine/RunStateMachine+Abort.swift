import ClusterModel

/// Giving a campaign up: nodes that it owns go back to service where that is safe.
extension RunStateMachine {
    mutating func beginAbort(by who: String, at instant: Instant) {
        let idleNodes = nodesBetweenSteps
        isAborting = true
        conclusion = nil
        stopReason = "aborted by \(who)"
        stopsOnRequest = false
        inFlight = InFlightEffects()
        areTaintsConfirmed = taintedNodes.isEmpty
        assumeStepsStarted(except: idleNodes)
        failedGate = nil
        uncheckedCordons = Set(nodes.filter(\.value.isCordoned).map(\.key))
        for name in nodes.keys {
            nodes[name]?.remark = nil
            // A process that died may have cordoned it without a word.
            if nodes[name]?.phase == .admitted { nodes[name]?.isCordoned = true }
        }
    }

    /// Whether the last step on the node has ended, and nobody has begun the next one: a run that is hurried halts only then,
    /// and an abort begins none.
    package func isBetweenSteps(_ node: String) -> Bool {
        let hasHalted = if case .halted = conclusion { isHurried } else { false }
        guard hasHalted || isAborting, let progress = nodes[node] else { return false }
        return progress.failure == nil && !progress.stepBegan
    }

    var nodesBetweenSteps: Set<String> { Set(nodes.keys.filter(isBetweenSteps)) }

    /// A process that died in a step has left no word of it: whatever was being serviced may have begun the next one.
    mutating func assumeStepsStarted(except idleNodes: Set<String>) {
        for (name, progress) in nodes where progress.isCordoned && !idleNodes.contains(name) {
            let phase = progress.failure?.phase ?? progress.phase
            guard phase == .inMaintenance, !progress.isStepUndone,
                progress.stepsDone < spec.steps[name, default: []].count
            else { continue }
            nodes[name]?.stepBegan = true
        }
    }

    /// Until its outcome is known, the step counts as half done: whoever goes on does it again, or takes it back again.
    mutating func beginUndo(of step: Int, on node: String) {
        nodes[node]?.changedSteps.removeAll { $0 == step }
        nodes[node]?.stepsDone = step
        nodes[node]?.stepBegan = true
        nodes[node]?.rebootedFrom = nil
    }

    mutating func undo(_ step: Int, on node: String, _ report: StepReport) {
        beginUndo(of: step, on: node)
        if report.outcome != .failed { nodes[node]?.stepBegan = false }
    }

    /// What is left to do before the campaign is over for good.
    func abortEffects(_ context: inout WaveContext?) -> [RunEffect] {
        if context == nil { return [] }
        let owned = cordonedNodes.filter { nodes[$0]?.remark == nil }
        if owned.isEmpty, !inFlight.contains(where: { !$0.isCancellable }) { return [.record(.aborted)] }
        return owned.flatMap { nextEffects(for: $0, in: .abort, &context) }
    }

    func rollBack(_ node: String, _ progress: NodeProgress, _ cluster: LiveCluster) -> [RunEffect] {
        if hasEffectInFlight(node) { return [] }
        if let obstacle = obstacleToReturn(of: node, progress, cluster) {
            return [.record(.left(node: node, reason: obstacle))]
        }
        if isMaintained(node, progress) || progress.isUntouched, needsProbe(progress), progress.isCordoned,
            cluster.node(node) != nil
        {
            return [.probe(node: node)]
        }
        if progress.hasFailedInService, progress.podStartCheck != .proven {
            let reason = "no pod has started there since its maintenance"
            return [progress.isCordoned ? .record(.left(node: node, reason: reason)) : .cordon(node: node)]
        }
        if isMaintained(node, progress) { return awaitGates(beforeReturnOf: node) ?? [.uncordon(node: node)] }
        if progress.isUntouched { return [.uncordon(node: node)] }
        return [.undo(node: node, step: stepsToUndo(progress).last ?? 0)]
    }

    private func isMaintained(_ node: String, _ progress: NodeProgress) -> Bool {
        // One that is still to be emptied is as it was, even where nothing is done on its machine.
        let phase = progress.failure?.phase ?? progress.phase
        if [.pending, .admitted, .draining].contains(phase) { return false }
        return !progress.stepBegan && progress.stepsDone >= spec.steps[node, default: []].count
    }

    /// Steps that have or may have changed the node.
    func stepsToUndo(_ progress: NodeProgress) -> [Int] {
        progress.stepBegan ? progress.changedSteps + [progress.stepsDone] : progress.changedSteps
    }

    /// Why the node cannot go back to service as it is; nil where it can, perhaps once its steps are taken back.
    func obstacleToReturn(of node: String, _ progress: NodeProgress, _ cluster: LiveCluster) -> String? {
        if !spec.returnsNodes, isMaintained(node, progress) { return "it has left service for good" }
        guard let liveNode = cluster.node(node) else { return nil }
        if let reason = pendingSkips[node] { return reason.text }
        if isMaintained(node, progress) {
            if !liveNode.ready { return "its service is done, but it is not Ready" }
            guard let wantedVersion, !cluster.snapshot.satisfies(wantedVersion, on: liveNode) else { return nil }
            return "its service is done, but it is not at \(wantedVersion)"
        }
        let steps = spec.steps[node, default: []]
        let stuck = stepsToUndo(progress).filter { !spec.undoableSteps[node, default: []].contains($0) }
        if let step = stuck.last, step < steps.count {
            let state = step == progress.stepsDone ? "may be half done" : "is done"
            return "step \(step + 1) of \(steps.count), \u{201C}\(steps[step])\u{201D}, \(state) and has no undo"
        }
        return liveNode.ready ? nil : "it is not Ready"
    }
}
