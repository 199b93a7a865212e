import ClusterModel
import Planning

/// Nodes with which something happened that is not of this run's making.
extension RunStateMachine {
    /// Nothing more is to be done with the node in this wave.
    func isThrough(_ node: String) -> Bool {
        switch nodes[node]?.phase {
        case .returned, .recovered, .skipped: true
        case .failed: stopping == nil && nodes[node].map { settlesLater(node, $0) } == false
        default: false
        }
    }

    private func settlesLater(_ node: String, _ progress: NodeProgress) -> Bool {
        isTouching(node) || (view.map { !settleFailed(node, progress, $0).isEmpty } ?? true)
    }

    /// Nodes of a wave that has not begun and on which nothing is to be done any more, by somebody else's doing.
    func skips(in wave: Wave, _ view: LiveCluster) -> [RunEffect]? {
        let skips: [RunEffect] = wave.nodes.compactMap { node in
            guard let progress = nodes[node], progress.phase == .waiting, !progress.isCordoned else { return nil }
            return reasonToSkip(node, view).map { .record(.skipped(node: node, because: $0)) }
        }
        if outline.haltsOnDrift, case .record(.skipped(let node, let reason, _)) = skips.first {
            return [.record(.drifted(reason: "\(node) \(reason), and the policy is to halt on drift"))]
        }
        if !skips.isEmpty { return skips }
        let isOver = wave.nodes.allSatisfy { [.skipped, .failed].contains(nodes[$0]?.phase) && isThrough($0) }
        return isOver && inFlight.isEmpty ? [.record(.waveFinished(wave: wave.number))] : nil
    }

    private func reasonToSkip(_ node: String, _ view: LiveCluster) -> SkipReason? {
        guard let seen = view.node(node) else { return SkipReason.gone }
        if let wantedVersion, view.isExactly(at: wantedVersion, seen), seen.ready, !seen.unschedulable {
            return SkipReason.isThere(at: wantedVersion)
        }
        // As long as there are others, its turn may still come.
        guard isHeldByOthers(node, view), !hasOthersToServe(view) else { return nil }
        return holding(seen, view).map { SkipReason.held(until: $0.until) } ?? SkipReason.cordoned(by: nil)
    }

    /// Somebody's wish that the node stays in service for now.
    private func holding(_ node: Node, _ view: LiveCluster) -> ExternalMaintenance? {
        let wishes = [node.foreignWork] + view.pods(on: node.name).map(\.holding)
        return wishes.compactMap(\.self).first { $0.stage == .holding && !$0.isOver(at: clock) }
    }

    /// A colleague has cordoned the node or holds it in service, and no waiver lets it take part all the same. Our own cordons
    /// bear a name.
    func isHeldByOthers(_ node: String, _ view: LiveCluster) -> Bool {
        // Whoever drains a node for good means it, cordoned or not.
        guard outline.returnsNodes, let seen = view.node(node) else { return false }
        let isCordonedByOthers = seen.unschedulable && !isOwn(seen) && !hasAcceptedCordon(seen)
        return (isCordonedByOthers || holding(seen, view) != nil) && !isWaived(node)
    }

    private func hasOthersToServe(_ view: LiveCluster) -> Bool {
        let coming = outline.waves.dropFirst(waveIndex).flatMap(\.nodes)
        return coming.contains { node in
            guard let phase = nodes[node]?.phase, ![.skipped, .failed].contains(phase) else { return false }
            return view.node(node) != nil && !isHeldByOthers(node, view)
        }
    }

    /// A failed node goes back to service where nothing of its playbook has begun, or where all of it can be taken back
    /// and the policy says so; else it stays as it is, for somebody to look at.
    func settleFailed(_ node: String, _ progress: NodeProgress, _ view: LiveCluster) -> [RunEffect] {
        guard progress.failure?.phase != .returning, progress.remark == nil, !isTouching(node) else { return [] }
        if progress.hasFailedInService { return isolate(node, progress, view) }
        guard progress.isCordoned else { return [] }
        // Where its service has begun, only the policy gives it back.
        if progress.isUntouched {
            if progress.isStepUndone, !outline.undoesFailures { return [] }
            guard needsProbe(progress) else { return [.uncordon(node: node)] }
            return wantsProbe(on: node) ? [.probe(node: node)] : []
        }
        let steps = openSteps(progress)
        guard outline.undoesFailures, let step = steps.last else { return [] }
        // A step without an undo would count as taken back, and a broken node would return to service.
        guard steps.allSatisfy(outline.undoable[node, default: []].contains) else { return [] }
        return obstacleToReturn(of: node, progress, view) == nil ? [.undo(node: node, step: step)] : []
    }
}

extension LiveCluster {
    /// Whether nothing is left to do to bring the node there; where only a minor is wanted, a newer patch may be.
    func isExactly(at version: Version, _ node: Node) -> Bool {
        version.patch != nil && picture.satisfies(version, on: node)
    }
}
