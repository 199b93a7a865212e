import ClusterModel

/// Skips nodes at a user's request, while the run continues with the other nodes.
extension RunStateMachine {
    /// True if the node can still be skipped: it is not finished, failed or already skipped.
    package func maySkip(_ node: String) -> Bool {
        switch nodes[node]?.phase {
        case .pending, .admitted, .draining, .inMaintenance, .verifying, .returning: true
        case .returned, .recovered, .failed, .skipped, nil: false
        }
    }

    mutating func requestSkip(of node: String, by who: String) {
        guard maySkip(node) else { return }
        nodes[node]?.skippedBy = who
        if nodes[node]?.phase == .pending, nodes[node]?.needsUncordon == false {
            pendingSkips[node] = NodeSkipReason.requested(by: who)
        }
    }

    /// Skips a node at a user's request. The node is uncordoned if no step has started there. Otherwise it stays
    /// cordoned for inspection.
    ///
    /// - Returns: nil if the node is not to be skipped.
    func skipOnRequest(_ node: String, _ progress: NodeProgress) -> [RunEffect]? {
        guard let who = progress.skippedBy, maySkip(node) else { return nil }
        if hasEffectInFlight(node) { return [] }
        if progress.isSafeToUncordon {
            let reason = NodeSkipReason.requested(by: who)
            return [progress.needsUncordon ? .uncordon(node: node) : .record(.skipped(node: node, because: reason))]
        }
        let steps = spec.steps[node, default: []].count
        let reason =
            "\(NodeSkipReason.requested(by: who).text), with \(progress.stepsDone) of \(steps.counted("step")) done"
        return [.record(.nodeFailed(node: node, phase: progress.phase, reason: reason))]
    }
}
