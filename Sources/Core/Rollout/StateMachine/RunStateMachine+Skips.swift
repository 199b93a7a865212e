import ClusterModel

/// Nodes that a person wants the run to do without, while it continues with the others.
extension RunStateMachine {
    /// Whether the node can still be left out: it is neither back in service nor given up.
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
            pendingSkips[node] = SkipReason.requested(by: who)
        }
    }

    /// A node on which no step has begun returns to service as it is. Any other one stays cordoned, for a person to look at.
    ///
    /// - Returns: nil where the run is not to do without the node.
    func skipOnRequest(_ node: String, _ progress: NodeProgress) -> [RunEffect]? {
        guard let who = progress.skippedBy, maySkip(node) else { return nil }
        if hasEffectInFlight(node) { return [] }
        if progress.isSafeToUncordon {
            let reason = SkipReason.requested(by: who)
            return [progress.needsUncordon ? .uncordon(node: node) : .record(.skipped(node: node, because: reason))]
        }
        let steps = spec.steps[node, default: []].count
        let reason =
            "\(SkipReason.requested(by: who).text), with \(progress.stepsDone) of \(steps.counted("step")) done"
        return [.record(.nodeFailed(node: node, phase: progress.phase, reason: reason))]
    }
}
