package import ClusterModel
import Planning

/// Tracks whether the run's nodes still have the cordon that the run has set. A user or another tool may uncordon or
/// cordon a node at any time.
extension RunStateMachine {
    /// After a resume, finds the half-maintained nodes that no longer have this run's cordon. While the run was
    /// stopped, a user or another tool has uncordoned them, and perhaps cordoned them again. The run skips these nodes.
    ///
    /// The check runs once, on the first snapshot of the cluster. It ignores nodes that are not Ready.
    mutating func checkCordonOwners() {
        // The journal shows that the run cordoned these nodes before it was resumed. So treat the cordons as confirmed,
        // without waiting for the watch to show them. If one of the nodes is schedulable now, it was uncordoned later.
        // The previous Evenkeel process may have done that itself, just before it ended.
        confirmedCordons.formUnion(uncheckedCordons)
        defer { uncheckedCordons = [] }
        for node in uncheckedCordons {
            guard let progress = nodes[node], progress.isCordoned, !progress.isUntouched, spec.returnsNodes,
                [.draining, .inMaintenance].contains(progress.failure?.phase ?? progress.phase),
                let liveNode = cluster?.node(node), liveNode.ready, !ownsCordon(liveNode), !isWaived(node),
                !hasAcceptedCordon(liveNode)
            else { continue }
            let steps = spec.steps[node, default: []].count
            let owner = liveNode.unschedulable ? liveNode.cordonOwner ?? "" : nil
            pendingSkips[node] = NodeSkipReason.takenOver(by: owner, progress.stepsDone, of: steps)
        }
    }

    /// Returns the actions that write a `skipped` event to the journal for each node in `pendingSkips`. Nil if no node
    /// is about to be skipped.
    func pendingSkipEffects() -> [RunEffect]? {
        pendingSkips.isEmpty
            ? nil : pendingSkips.sorted { $0.key < $1.key }.map { .record(.skipped(node: $0.key, because: $0.value)) }
    }

    /// True if this run has cordoned the node.
    package func ownsCordon(_ node: Node) -> Bool {
        node.unschedulable && (node.cordonOwner.map { $0 == spec.run ?? $0 } ?? false)
    }

    /// True if the user allows maintaining this node in spite of another tool's cordon or an `evenkeel.io/hold`
    /// annotation. The user allows this with a waiver, which accepts the finding `foreign-cordon` or `foreign-work`. An
    /// expired waiver is ignored.
    package func isWaived(_ node: String) -> Bool {
        spec.waivers.contains {
            [.externalCordon, .externalMaintenance].contains($0.rule) && $0.subject == node && now < $0.expires
                && $0.cordonOwner == nil
        }
    }

    /// True if the user allows maintaining this node although `owner`, such as another tool, has cordoned it. This
    /// needs a waiver (an accepted finding) that has not expired.
    package func acceptsCordon(of node: String, by owner: String?) -> Bool {
        isWaived(node) || spec.waivers.contains { $0.isForCordon(of: node, by: owner) && now < $0.expires }
    }

    /// True if the node is cordoned, and the user allows maintaining it in spite of that cordon. This needs a waiver
    /// (an accepted finding) that has not expired.
    package func hasAcceptedCordon(_ node: Node) -> Bool {
        node.unschedulable && acceptsCordon(of: node.name, by: node.cordonOwner)
    }

    /// Records the nodes whose cordon by this run has appeared in the watch on the cluster. The watch can lag, so a
    /// node may still look schedulable just after its cordon. But if a recorded node looks schedulable later, it was
    /// really uncordoned.
    mutating func watchCordons() {
        for node in nodes.keys { watchCordon(node) }
    }

    mutating func watchCordon(_ node: String) {
        if nodes[node]?.isCordoned == true, cluster?.node(node)?.unschedulable == true { confirmedCordons.insert(node) }
    }

    /// Cordons a node again if a user or another tool has uncordoned it during its drain. No pods are evicted from the
    /// node until it is cordoned again. If the node is uncordoned a second time, the run skips it.
    ///
    /// - Returns: nil if the node is still cordoned.
    func cordonAgain(_ node: String, _ progress: NodeProgress, _ cluster: WatchedClusterCache) -> [RunEffect]? {
        guard confirmedCordons.contains(node), cluster.node(node)?.unschedulable == false else { return nil }
        if hasEffectInFlight(node) { return [] }
        if progress.externalUncordons == 0 { return [.cordon(node: node)] }
        let steps = spec.steps[node, default: []].count
        return [.record(.skipped(node: node, because: .takenOver(by: nil, progress.stepsDone, of: steps)))]
    }

    /// Uncordons the nodes whose drain was interrupted and cannot continue now. After a resume, Evenkeel must first
    /// check on the live cluster that such a drain is still safe. A node stays cordoned while that check is in
    /// progress.
    ///
    /// - Parameter start: the actions that the run is about to request in order to start the wave.
    func uncordonUnprovenNodes(while start: [RunEffect]) -> [RunEffect] {
        let present = Set(wave?.nodes ?? [])
        let isBeingProven = (start + inFlight.globalEffects).contains(where: \.leadsToProof)
        return nodes.filter { $0.value.needsProof && !(isBeingProven && present.contains($0.key)) }.map(\.key).sorted()
            .filter { !hasEffectInFlight($0) }.map { .uncordon(node: $0) }
    }
}

extension RunEffect {
    fileprivate var leadsToProof: Bool {
        switch self {
        case .validateWave, .record(.skipped), .record(.waveFinished): true
        default: false
        }
    }
}
