import ClusterModel
import PlanModel

/// Handles nodes that were changed from outside the run.
enum ExternalChanges {
    /// Skips unstarted nodes that a user or another tool has deleted, upgraded, cordoned or annotated with
    /// `evenkeel.io/hold`. Nil if there are none.
    static func skipEffects(in wave: Wave, _ cluster: WatchedClusterCache, _ run: RunView) -> [RunEffect]? {
        let skips: [RunEffect] = wave.nodes.compactMap { node in
            guard let progress = run.nodes[node], progress.phase == .pending, !progress.isCordoned else { return nil }
            return reasonToSkip(node, cluster, in: run).map { .record(.skipped(node: node, because: $0)) }
        }
        if run.spec.haltsOnDrift, case .record(.skipped(let node, let reason, _)) = skips.first {
            return [
                .record(
                    .drifted(
                        reason: "\(node) \(reason); the policy requires a halt when the cluster drifts from the plan"
                    )
                )
            ]
        }
        if !skips.isEmpty { return skips }
        let isOver = wave.nodes.allSatisfy { [.skipped, .failed].contains(run.nodes[$0]?.phase) && run.isFinished($0) }
        return isOver && run.session.inFlight.isEmpty ? [.record(.waveFinished(wave: wave.number))] : nil
    }

    private static func reasonToSkip(_ node: String, _ cluster: WatchedClusterCache, in run: RunView) -> NodeSkipReason?
    {
        guard let liveNode = cluster.node(node) else { return NodeSkipReason.gone }
        if let wantedVersion = run.wantedVersion, cluster.isExactly(at: wantedVersion, liveNode), liveNode.ready,
            !liveNode.unschedulable
        {
            return NodeSkipReason.alreadyAt(version: wantedVersion)
        }
        // Another tool might block this node only for a while. So skip the node only after all other nodes are done.
        guard isBlockedExternally(node, cluster, in: run), !hasOtherNodesToMaintain(cluster, in: run) else {
            return nil
        }
        return activeHold(liveNode, cluster, in: run).map { NodeSkipReason.held(until: $0.until) }
            ?? NodeSkipReason.cordoned(by: nil)
    }

    /// Returns an unexpired hold: an annotation such as `evenkeel.io/hold` that asks to keep the node in service. The
    /// annotation can be on the node or on one of its pods.
    private static func activeHold(
        _ node: Node,
        _ cluster: WatchedClusterCache,
        in run: RunView
    ) -> NodeMaintenanceByOthers? {
        let holds = [node.externalMaintenance] + cluster.pods(on: node.name).map(\.maintenanceHold)
        return holds.compactMap(\.self).first { $0.state == .holding && !$0.isOver(at: run.wallTime) }
    }

    /// True if another user or tool blocks the node with a cordon or an `evenkeel.io/hold` annotation. False if the
    /// user has told Evenkeel to ignore that.
    static func isBlockedExternally(_ node: String, _ cluster: WatchedClusterCache, in run: RunView) -> Bool {
        // A run that removes nodes permanently drains them in any case. It ignores the cordons of other tools, and the
        // annotation `evenkeel.io/hold`.
        guard run.spec.returnsNodes, let liveNode = cluster.node(node) else { return false }
        let isCordonedByOthers = liveNode.unschedulable && !run.ownsCordon(liveNode) && !run.hasAcceptedCordon(liveNode)
        return (isCordonedByOthers || activeHold(liveNode, cluster, in: run) != nil)
            && !run.mayIgnoreExternalBlock(node)
    }

    private static func hasOtherNodesToMaintain(_ cluster: WatchedClusterCache, in run: RunView) -> Bool {
        let coming = run.spec.waves.dropFirst(run.waveIndex).flatMap(\.nodes)
        return coming.contains { node in
            guard let phase = run.nodes[node]?.phase, ![.skipped, .failed].contains(phase) else { return false }
            return cluster.node(node) != nil && !isBlockedExternally(node, cluster, in: run)
        }
    }
}

extension WatchedClusterCache {
    /// True if the node already has `version`. A version without a patch number, such as `1.36`, never matches. A newer
    /// patch release might exist.
    func isExactly(at version: Version, _ node: Node) -> Bool {
        version.patch != nil && snapshot.satisfies(version, on: node)
    }
}
