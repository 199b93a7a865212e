package import ClusterModel
package import PlanModel

/// Tells which steps might have made a node fail, and whether they can be undone.
extension RecordedRun {
    /// The names of the steps that have changed a failed node, or have begun there. Those that are undone count too.
    package func suspectSteps(of node: String) -> [String] {
        guard let progress = nodes[node], progress.phase == .failed, progress.hasFailed else { return [] }
        let names = spec.steps[node, default: []]
        return progress.undoneSteps.union(progress.stepsToUndo).sorted().filter(names.indices.contains).map {
            names[$0]
        }
    }

    /// Returns why a user cannot have the node's steps undone. Nil if that is possible.
    package func reasonNotToUndo(_ node: String) -> LocalizableMessage? {
        guard let progress = nodes[node] else { return "the node is not part of this run" }
        guard progress.phase == .failed else { return "the node has not failed" }
        if progress.isUntouched, !progress.needsUncordon { return "the node has no playbook steps left to undo" }
        return stepWithoutUndo(on: node)
    }

    /// True if the node is drained, and has steps to undo. Nothing could evict the pods of a node that was back in service.
    package func mayUndoWithoutAPI(_ node: String) -> Bool {
        guard let progress = nodes[node], progress.isCordoned, !progress.hasFailedInService, !progress.isInPlace else {
            return false
        }
        return spec.returnsNodes && !progress.stepsToUndo.isEmpty && stepWithoutUndo(on: node) == nil
    }

    /// Describes the last step on the node that has no undo script. Undoing only the others would leave the node broken,
    /// but record it as restored.
    func stepWithoutUndo(on node: String) -> LocalizableMessage? {
        guard let progress = nodes[node] else { return nil }
        let (steps, undoable) = (spec.steps[node, default: []], spec.undoableSteps[node, default: []])
        guard let step = progress.stepsToUndo.last(where: { !undoable.contains($0) && $0 < steps.count }) else {
            return nil
        }
        let state: LocalizableMessage = step == progress.stepsDone ? "may have partly run" : "has already run"
        return "step \(step + 1) of \(steps.count), \u{201C}\(steps[step])\u{201D}, \(state) and has no undo script"
    }

    /// True if the node's steps are undone after a failure. With an update that cannot go back, only a user decides that.
    package func wantsUndo(on node: String) -> Bool {
        nodeToUndo == node || spec.undoesFailures && !updates(of: node).contains { $0.cannotGoBack == true }
    }

    /// The updates that the plan lists for the node.
    package func updates(of node: String) -> [PackageUpdate] {
        changes?.updates?.groups.filter { $0.nodes.contains(node) }.flatMap(\.packages) ?? []
    }

    /// The failed node whose undo a crash has interrupted, if the stopping run had nothing else left to do. A resume
    /// finishes that undo, because the step that it would run instead has just made the node fail.
    package var nodeWithInterruptedUndo: String? {
        guard conclusion == nil, stopReason != nil, !isAborting, cordonedNodes.count == 1,
            let node = cordonedNodes.first,
            let progress = nodes[node], progress.hasFailed, progress.remark == nil, wantsUndo(on: node)
        else { return nil }
        return reasonNotToUndo(node) == nil ? node : nil
    }

    /// True if a script has run on the node, so that it must be fit before its uncordon.
    package func needsChecks(_ node: String) -> Bool {
        nodes[node]?.lastStepEnd != nil || machinesToCompare.contains(node)
    }

    mutating func beginUndo(of node: String, at instant: Instant) {
        (nodeToUndo, stopReason) = (node, "the rollback of \(node) has finished")
        (stopsOnRequest, stopsAfterCurrentStep, isAborting, conclusion) = (false, false, false, nil)
        areTaintsConfirmed = taintedNodes.isEmpty
        guard var failure = nodes[node]?.failure else { return }
        nodes[node]?.failure = nil
        // A node that has turned NotReady in service needs its cordon again.
        if failure.phase == .returned { failVerification(of: node, at: instant) }
        // A request that has failed earlier might work now.
        if failure.phase == .returning { failure.phase = .verifying }
        nodes[node]?.failure = failure
        nodes[node]?.remark = nil
        nodes[node]?.phaseStartedAt = instant
    }
}
