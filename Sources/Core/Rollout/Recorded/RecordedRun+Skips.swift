import ClusterModel
import PlanModel

/// Records which nodes the run continues without.
extension RecordedRun {
    /// True if a user can skip the node, because it still needs maintenance in this run.
    package func maySkip(_ node: String) -> Bool {
        switch nodes[node]?.phase {
        case .returned, .recovered: laterWaves[node] != nil
        case .skipped: needsRetry(node)
        case nil: false
        default: true
        }
    }

    /// True if the later work of the run depends on this node, so that it cannot be skipped permanently.
    package func isRequired(_ node: String) -> Bool {
        if node == spec.leader || requiredNodes?.contains(node) == true { return true }
        // A kubelet that misses a version could be too old for the next API server.
        guard let newest = remainingTasks.filter(\.upgradesAPIServer).compactMap(\.version).max() else { return false }
        return spec.waves.first { $0.nodes.contains(node) }?.version.map { $0 < newest } == true
    }

    /// Returns the event that records a user's request to skip a node or a task.
    package func skipRequest(for name: String, by user: String) -> RunEvent {
        .skipRequested(node: name, by: user, isPermanent: nodes[name] == nil || isRequired(name) ? nil : true)
    }

    /// True if a user has asked to skip the node for the rest of the run.
    package func isSkipPermanent(_ node: String) -> Bool { permanentSkips[node] != nil }

    /// True if a node is cordoned that the run still works on, or will try again.
    var hasUnfinishedCordons: Bool { nodes.values.contains { $0.needsUncordon && $0.phase != .skipped } }

    /// True if a skipped node of the current wave stays cordoned. Pods that can run only there cannot recover.
    var hasCordonedSkipInWave: Bool {
        permanentSkips.keys.contains {
            nodes[$0]?.isSkippedAndCordoned == true && currentWave?.nodes.contains($0) == true
        }
    }

    /// Returns the event that completes a permanent skip, and leaves the node's cordon as it is. Nil if the node is
    /// skipped already, or is finished for the present version.
    package func skipEvent(for node: String) -> RunEvent? {
        guard let user = permanentSkips[node], let progress = nodes[node], progress.skipCode != .byUser,
            ![.returned, .recovered].contains(progress.phase)
        else { return nil }
        if progress.skipCode == .gone { return .skipped(node: node, because: .goneAfterSkip(by: user)) }
        let steps = progress.needsUncordon ? (progress.stepsDone, spec.steps[node, default: []].count) : nil
        return .skipped(node: node, because: .byUser(user, leftCordonedAfter: steps))
    }

    mutating func requestPermanentSkip(of node: String, by user: String) {
        guard maySkip(node) else { return }
        permanentSkips[node] = user
        nodes[node]?.skippedBy = user
    }

    mutating func requestSkip(of node: String, by who: String) {
        guard isUnfinished(node), !isSkipPermanent(node) else { return }
        nodes[node]?.skippedBy = who
        if nodes[node]?.phase == .pending, nodes[node]?.needsUncordon == false {
            requestedSkips[node] = NodeSkipReason.requested(by: who)
        }
    }

    func isUnfinished(_ node: String) -> Bool {
        nodes[node].map { ![.returned, .recovered, .failed, .skipped].contains($0.phase) } ?? false
    }

    mutating func applySkip(
        of node: String,
        _ code: SkipReasonCode,
        because reason: LocalizableMessage,
        at instant: Instant
    ) {
        requestedSkips[node] = nil
        update(node, at: instant) { progress in
            let before = progress
            progress.reset()
            (progress.remark, progress.skipCode) = (reason, code)
            guard code == .byUser else { return }
            (progress.isCordoned, progress.stepsDone) = (before.needsUncordon, before.stepsDone)
            progress.stepBegan = !before.isUntouched
        }
        if node == spec.leader, !code.isPermanent {
            stopReason = stopReason ?? "\(node) must finish before the other nodes can start, but it \(reason)"
        }
    }
}
