import ClusterModel
import Planning

/// Nodes with which something happened that is not of this run's making.
extension RunStateMachine {
    /// Nothing more is to be done with the node in this wave.
    func isFinished(_ node: String) -> Bool {
        switch nodes[node]?.phase {
        case .returned, .recovered, .skipped: true
        case .failed: stopReason == nil && nodes[node].map { needsCleanup(node, $0) } == false
        default: false
        }
    }

    private func needsCleanup(_ node: String, _ progress: NodeProgress) -> Bool {
        hasEffectInFlight(node) || (cluster.map { !cleanUpFailedNode(node, progress, $0).isEmpty } ?? true)
    }

    /// Nodes of a wave that has not begun and on which nothing is to be done any more, by somebody else's doing.
    func skips(in wave: Wave, _ cluster: LiveCluster) -> [RunEffect]? {
        let skips: [RunEffect] = wave.nodes.compactMap { node in
            guard let progress = nodes[node], progress.phase == .pending, !progress.isCordoned else { return nil }
            return reasonToSkip(node, cluster).map { .record(.skipped(node: node, because: $0)) }
        }
        if spec.haltsOnDrift, case .record(.skipped(let node, let reason, _)) = skips.first {
            return [.record(.drifted(reason: "\(node) \(reason), and the policy is to halt on drift"))]
        }
        if !skips.isEmpty { return skips }
        let isOver = wave.nodes.allSatisfy { [.skipped, .failed].contains(nodes[$0]?.phase) && isFinished($0) }
        return isOver && inFlight.isEmpty ? [.record(.waveFinished(wave: wave.number))] : nil
    }

    private func reasonToSkip(_ node: String, _ cluster: LiveCluster) -> SkipReason? {
        guard let liveNode = cluster.node(node) else { return SkipReason.gone }
        if let wantedVersion, cluster.isExactly(at: wantedVersion, liveNode), liveNode.ready, !liveNode.unschedulable {
            return SkipReason.alreadyAt(version: wantedVersion)
        }
        // As long as there are others, its turn may still come.
        guard isBlockedExternally(node, cluster), !hasOtherNodesToMaintain(cluster) else { return nil }
        return activeHold(liveNode, cluster).map { SkipReason.held(until: $0.until) } ?? SkipReason.cordoned(by: nil)
    }

    /// Somebody's wish that the node stays in service for now.
    private func activeHold(_ node: Node, _ cluster: LiveCluster) -> ExternalMaintenance? {
        let holds = [node.externalMaintenance] + cluster.pods(on: node.name).map(\.maintenanceHold)
        return holds.compactMap(\.self).first { $0.state == .holding && !$0.isOver(at: wallTime) }
    }

    /// A colleague has cordoned the node or holds it in service, and no waiver lets it take part all the same. Our own cordons
    /// bear a name.
    func isBlockedExternally(_ node: String, _ cluster: LiveCluster) -> Bool {
        // Whoever drains a node for good means it, cordoned or not.
        guard spec.returnsNodes, let liveNode = cluster.node(node) else { return false }
        let isCordonedByOthers = liveNode.unschedulable && !ownsCordon(liveNode) && !hasAcceptedCordon(liveNode)
        return (isCordonedByOthers || activeHold(liveNode, cluster) != nil) && !isWaived(node)
    }

    private func hasOtherNodesToMaintain(_ cluster: LiveCluster) -> Bool {
        let coming = spec.waves.dropFirst(waveIndex).flatMap(\.nodes)
        return coming.contains { node in
            guard let phase = nodes[node]?.phase, ![.skipped, .failed].contains(phase) else { return false }
            return cluster.node(node) != nil && !isBlockedExternally(node, cluster)
        }
    }

    /// A failed node goes back to service where nothing of its playbook has begun, or where all of it can be taken back
    /// and the policy says so; else it stays as it is, for somebody to look at.
    func cleanUpFailedNode(_ node: String, _ progress: NodeProgress, _ cluster: LiveCluster) -> [RunEffect] {
        guard progress.failure?.phase != .returning, progress.remark == nil, !hasEffectInFlight(node) else { return [] }
        if progress.hasFailedInService { return isolate(node, progress, cluster) }
        guard progress.isCordoned else { return [] }
        // Where its service has begun, only the policy gives it back.
        if progress.isUntouched {
            if progress.isStepUndone, !spec.undoesFailures { return [] }
            guard needsProbe(progress) else { return [.uncordon(node: node)] }
            return wantsProbe(on: node) ? [.probe(node: node)] : []
        }
        let steps = stepsToUndo(progress)
        guard spec.undoesFailures, let step = steps.last else { return [] }
        // A step without an undo would count as taken back, and a broken node would return to service.
        guard steps.allSatisfy(spec.undoableSteps[node, default: []].contains) else { return [] }
        return obstacleToReturn(of: node, progress, cluster) == nil ? [.undo(node: node, step: step)] : []
    }
}

extension LiveCluster {
    /// Whether nothing is left to do to bring the node there; where only a minor is wanted, a newer patch may be.
    func isExactly(at version: Version, _ node: Node) -> Bool {
        version.patch != nil && snapshot.satisfies(version, on: node)
    }
}
