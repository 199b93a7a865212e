import ClusterModel
import PlanModel

/// Skips nodes at a user's request, while the run continues with the other nodes.
///
/// A skip is permanent: a resumed run does not try the node again. The exception is a node that the run cannot do
/// without. Such a node fails instead.
enum NodeSkips {
    // MARK: Permanent skips

    /// Returns the actions that carry out the permanent skips. Nil if none is due.
    static func permanentSkipEffects(in run: RunView) -> [RunEffect]? {
        guard let cluster = run.cluster else { return nil }
        let effects = run.recorded.permanentSkips.keys.sorted().flatMap {
            permanentSkipEffects(for: $0, cluster, in: run)
        }
        .filter { !run.session.inFlight.contains($0) }
        return effects.isEmpty ? nil : effects
    }

    private static func permanentSkipEffects(
        for node: String,
        _ cluster: WatchedClusterCache,
        in run: RunView
    ) -> [RunEffect] {
        guard let progress = run.nodes[node], run.session.inFlight.effects(on: node).isEmpty else { return [] }
        if progress.isSkippedAndCordoned, cluster.node(node) == nil {
            return [.record(.skipped(node: node, because: .gone))]
        }
        if run.isAborting { return [] }
        if progress.isSkippedAndCordoned {
            return run.session.cordons.hasLostCordon(node, cluster) ? [.record(.uncordoned(node: node))] : []
        }
        let cleanUp =
            progress.phase == .failed
            ? NodeCleanUp.cleanUpFailedNode(node, progress, cluster, in: run)?.effects ?? [] : []
        if !cleanUp.isEmpty { return cleanUp }
        if progress.needsUncordonBeforeSkip, progress.phase != .failed { return [.uncordon(node: node)] }
        return run.recorded.skipEvent(for: node).map { [.record($0)] } ?? []
    }

    // MARK: Skips that a resumed run tries again

    /// Returns the node's actions in place of its maintenance. Nil if no user has asked to skip the node.
    static func skipOnRequest(_ node: String, _ progress: NodeProgress, in run: RunView) -> [RunEffect]? {
        if run.recorded.isSkipPermanent(node) { return [] }
        guard let who = progress.skippedBy, run.recorded.isUnfinished(node) else { return nil }
        if run.hasEffectInFlight(node) { return [] }
        if progress.isSafeToUncordon {
            let reason = NodeSkipReason.requested(by: who)
            return [progress.needsUncordon ? .uncordon(node: node) : .record(.skipped(node: node, because: reason))]
        }
        let steps = run.spec.steps[node, default: []].count
        let reason: LocalizableMessage =
            """
            the node \(NodeSkipReason.requested(by: who).text) with \(progress.stepsDone) of \(steps, "step") \
            completed
            """
        return [.record(.nodeFailed(node: node, phase: progress.phase, reason: reason))]
    }
}
