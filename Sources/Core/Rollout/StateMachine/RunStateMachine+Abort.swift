import ClusterModel

/// Giving a campaign up: nodes that it owns go back to service where that is safe.
extension RunStateMachine {
    mutating func beginAbort(by who: String, at instant: Instant) {
        let settled = nodesBetweenSteps
        isAborting = true
        conclusion = nil
        stopping = "aborted by \(who)"
        stopsOnRequest = false
        inFlight = InFlightEffects()
        marksAreCertain = marks.isEmpty
        rememberBegunSteps(but: settled)
        brokenGate = nil
        unclaimed = Set(nodes.filter(\.value.isCordoned).map(\.key))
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
    mutating func rememberBegunSteps(but settled: Set<String>) {
        for (name, progress) in nodes where progress.isCordoned && !settled.contains(name) {
            let phase = progress.failure?.phase ?? progress.phase
            guard phase == .servicing, !progress.isStepUndone,
                progress.stepsDone < outline.steps[name, default: []].count
            else { continue }
            nodes[name]?.stepBegan = true
        }
    }

    /// Until its outcome is known, the step counts as half done: whoever goes on does it again, or takes it back again.
    mutating func beginUndo(of step: Int, on node: String) {
        nodes[node]?.changed.removeAll { $0 == step }
        nodes[node]?.stepsDone = step
        nodes[node]?.stepBegan = true
        nodes[node]?.rebootedFrom = nil
    }

    mutating func undo(_ step: Int, on node: String, _ report: StepReport) {
        beginUndo(of: step, on: node)
        if report.outcome != .failed { nodes[node]?.stepBegan = false }
    }

    /// What is left to do before the campaign is over for good.
    func windBack(_ look: inout WaveContext?) -> [RunEffect] {
        if look == nil { return [] }
        let owned = cordonedNodes.filter { nodes[$0]?.remark == nil }
        if owned.isEmpty, !inFlight.contains(where: { !$0.mayBeBrokenOff }) { return [.record(.aborted)] }
        return owned.flatMap { turn(of: $0, on: .abort, &look) }
    }

    func takeBack(_ node: String, _ progress: NodeProgress, _ view: LiveCluster) -> [RunEffect] {
        if isTouching(node) { return [] }
        if let obstacle = obstacleToReturn(of: node, progress, view) {
            return [.record(.left(node: node, reason: obstacle))]
        }
        if isServed(node, progress) || progress.isUntouched, needsProbe(progress), progress.isCordoned,
            view.node(node) != nil
        {
            return [.probe(node: node)]
        }
        if progress.hasFailedInService, progress.podProof != .proven {
            let reason = "no pod has started there since its maintenance"
            return [progress.isCordoned ? .record(.left(node: node, reason: reason)) : .cordon(node: node)]
        }
        if isServed(node, progress) { return awaitGates(beforeReturnOf: node) ?? [.uncordon(node: node)] }
        if progress.isUntouched { return [.uncordon(node: node)] }
        return [.undo(node: node, step: openSteps(progress).last ?? 0)]
    }

    private func isServed(_ node: String, _ progress: NodeProgress) -> Bool {
        // One that is still to be emptied is as it was, even where nothing is done on its machine.
        let phase = progress.failure?.phase ?? progress.phase
        if [.waiting, .admitted, .draining].contains(phase) { return false }
        return !progress.stepBegan && progress.stepsDone >= outline.steps[node, default: []].count
    }

    /// Steps that have or may have changed the node.
    func openSteps(_ progress: NodeProgress) -> [Int] {
        progress.stepBegan ? progress.changed + [progress.stepsDone] : progress.changed
    }

    /// Why the node cannot go back to service as it is; nil where it can, perhaps once its steps are taken back.
    func obstacleToReturn(of node: String, _ progress: NodeProgress, _ view: LiveCluster) -> String? {
        if !outline.returnsNodes, isServed(node, progress) { return "it has left service for good" }
        guard let seen = view.node(node) else { return nil }
        if let reason = taken[node] { return reason.text }
        if isServed(node, progress) {
            if !seen.ready { return "its service is done, but it is not Ready" }
            guard let wantedVersion, !view.picture.satisfies(wantedVersion, on: seen) else { return nil }
            return "its service is done, but it is not at \(wantedVersion)"
        }
        let steps = outline.steps[node, default: []]
        let stuck = openSteps(progress).filter { !outline.undoable[node, default: []].contains($0) }
        if let step = stuck.last, step < steps.count {
            let state = step == progress.stepsDone ? "may be half done" : "is done"
            return "step \(step + 1) of \(steps.count), \u{201C}\(steps[step])\u{201D}, \(state) and has no undo"
        }
        return seen.ready ? nil : "it is not Ready"
    }
}
