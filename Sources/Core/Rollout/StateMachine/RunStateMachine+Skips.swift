import ClusterModel
import Planning

/// Skips nodes at a user's request, while the run continues with the other nodes.
///
/// A skip is permanent: a resumed run does not try the node again. The exception is a node that the run cannot do
/// without. Such a node fails instead.
extension RunStateMachine {
    // MARK: Permanent skips

    /// Returns the actions that carry out the permanent skips. Nil if none is due.
    func permanentSkipEffects() -> [RunEffect]? {
        guard let cluster else { return nil }
        let effects = recorded.permanentSkips.keys.sorted().flatMap { permanentSkipEffects(for: $0, cluster) }
            .filter { !session.inFlight.contains($0) }
        return effects.isEmpty ? nil : effects
    }

    private func permanentSkipEffects(for node: String, _ cluster: WatchedClusterCache) -> [RunEffect] {
        guard let progress = nodes[node], session.inFlight.effects(on: node).isEmpty else { return [] }
        if progress.isSkippedAndCordoned, cluster.node(node) == nil {
            return [.record(.skipped(node: node, because: .gone))]
        }
        if isAborting { return [] }
        if progress.isSkippedAndCordoned {
            let isUncordoned = session.confirmedCordons.contains(node) && cluster.node(node)?.unschedulable == false
            return isUncordoned ? [.record(.uncordoned(node: node))] : []
        }
        let cleanUp = progress.phase == .failed ? cleanUpFailedNode(node, progress, cluster)?.effects ?? [] : []
        if !cleanUp.isEmpty { return cleanUp }
        if progress.needsUncordonBeforeSkip, progress.phase != .failed { return [.uncordon(node: node)] }
        return recorded.skipEvent(for: node).map { [.record($0)] } ?? []
    }

    // MARK: Skips that a resumed run tries again

    /// Returns the node's actions in place of its maintenance. Nil if no user has asked to skip the node.
    func skipOnRequest(_ node: String, _ progress: NodeProgress) -> [RunEffect]? {
        if recorded.isSkipPermanent(node) { return [] }
        guard let who = progress.skippedBy, recorded.isUnfinished(node) else { return nil }
        if hasEffectInFlight(node) { return [] }
        if progress.isSafeToUncordon {
            let reason = NodeSkipReason.requested(by: who)
            return [progress.needsUncordon ? .uncordon(node: node) : .record(.skipped(node: node, because: reason))]
        }
        let steps = spec.steps[node, default: []].count
        let reason: LocalizableMessage =
            "\(NodeSkipReason.requested(by: who).text), with \(progress.stepsDone) of \(steps, "step") done"
        return [.record(.nodeFailed(node: node, phase: progress.phase, reason: reason))]
    }
}
