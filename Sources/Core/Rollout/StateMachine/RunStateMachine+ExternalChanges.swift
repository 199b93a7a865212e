import ClusterModel
import Planning

/// Handles nodes that were changed from outside the run.
extension RunStateMachine {
    /// True if nothing more has to be done with the node in this wave.
    func isFinished(_ node: String) -> Bool {
        switch nodes[node]?.phase {
        case .returned, .recovered, .skipped: true
        case .failed: stopReason == nil && nodes[node].map { needsCleanup(node, $0) } == false
        default: false
        }
    }

    private func needsCleanup(_ node: String, _ progress: NodeProgress) -> Bool {
        cluster.map { cleanUpFailedNode(node, progress, $0) != nil } ?? true
    }

    /// Skips unstarted nodes that a user or another tool has deleted, upgraded, cordoned or annotated with
    /// `evenkeel.io/hold`. Nil if there are none.
    func skipEffects(in wave: Wave, _ cluster: WatchedClusterCache) -> [RunEffect]? {
        let skips: [RunEffect] = wave.nodes.compactMap { node in
            guard let progress = nodes[node], progress.phase == .pending, !progress.isCordoned else { return nil }
            return reasonToSkip(node, cluster).map { .record(.skipped(node: node, because: $0)) }
        }
        if spec.haltsOnDrift, case .record(.skipped(let node, let reason, _)) = skips.first {
            return [.record(.drifted(reason: "\(node) \(reason), and the policy is to halt on drift"))]
        }
        if !skips.isEmpty { return skips }
        let isOver = wave.nodes.allSatisfy { [.skipped, .failed].contains(nodes[$0]?.phase) && isFinished($0) }
        return isOver && session.inFlight.isEmpty ? [.record(.waveFinished(wave: wave.number))] : nil
    }

    private func reasonToSkip(_ node: String, _ cluster: WatchedClusterCache) -> NodeSkipReason? {
        guard let liveNode = cluster.node(node) else { return NodeSkipReason.gone }
        if let wantedVersion, cluster.isExactly(at: wantedVersion, liveNode), liveNode.ready, !liveNode.unschedulable {
            return NodeSkipReason.alreadyAt(version: wantedVersion)
        }
        // Another tool might block this node only for a while. So skip the node only after all other nodes are done.
        guard isBlockedExternally(node, cluster), !hasOtherNodesToMaintain(cluster) else { return nil }
        return activeHold(liveNode, cluster).map { NodeSkipReason.held(until: $0.until) }
            ?? NodeSkipReason.cordoned(by: nil)
    }

    /// Returns an unexpired hold: an annotation such as `evenkeel.io/hold` that asks to keep the node in service. The
    /// annotation can be on the node or on one of its pods.
    private func activeHold(_ node: Node, _ cluster: WatchedClusterCache) -> NodeMaintenanceByOthers? {
        let holds = [node.externalMaintenance] + cluster.pods(on: node.name).map(\.maintenanceHold)
        return holds.compactMap(\.self).first { $0.state == .holding && !$0.isOver(at: wallTime) }
    }

    /// True if another user or tool blocks the node with a cordon or an `evenkeel.io/hold` annotation. False if the
    /// user has told Evenkeel to ignore that.
    func isBlockedExternally(_ node: String, _ cluster: WatchedClusterCache) -> Bool {
        // A run that removes nodes permanently drains them in any case. It ignores the cordons of other tools, and the
        // annotation `evenkeel.io/hold`.
        guard spec.returnsNodes, let liveNode = cluster.node(node) else { return false }
        let isCordonedByOthers = liveNode.unschedulable && !ownsCordon(liveNode) && !hasAcceptedCordon(liveNode)
        return (isCordonedByOthers || activeHold(liveNode, cluster) != nil) && !mayIgnoreExternalBlock(node)
    }

    private func hasOtherNodesToMaintain(_ cluster: WatchedClusterCache) -> Bool {
        let coming = spec.waves.dropFirst(waveIndex).flatMap(\.nodes)
        return coming.contains { node in
            guard let phase = nodes[node]?.phase, ![.skipped, .failed].contains(phase) else { return false }
            return cluster.node(node) != nil && !isBlockedExternally(node, cluster)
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
