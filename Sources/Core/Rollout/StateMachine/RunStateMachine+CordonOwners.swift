package import ClusterModel
import Planning

/// Tracks whether the run's nodes still have the cordon that the run has set. A user or another tool may uncordon or
/// cordon a node at any time.
extension RunStateMachine {
    /// Finds half-maintained nodes that a user or another tool has uncordoned, or cordoned anew, while the run was
    /// stopped. The run skips these nodes.
    ///
    /// Only the first snapshot after a resume is checked, and nodes that are not Ready are ignored.
    mutating func checkCordonOwners() {
        // The previous process of this run has recorded these cordons as done. So if one of these nodes is schedulable
        // now, it was uncordoned later. The previous process itself may have done that just before it ended.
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

    /// Returns the effects that record the skip of each node in `pendingSkips`. Nil if no node is about to be skipped.
    func pendingSkipEffects() -> [RunEffect]? {
        pendingSkips.isEmpty
            ? nil : pendingSkips.sorted { $0.key < $1.key }.map { .record(.skipped(node: $0.key, because: $0.value)) }
    }

    /// True if this run has cordoned the node.
    package func ownsCordon(_ node: Node) -> Bool {
        node.unschedulable && (node.cordonOwner.map { $0 == spec.run ?? $0 } ?? false)
    }

    /// True if the user has accepted any external cordon or hold annotation (`evenkeel.io/hold`) on this node. This
    /// needs an unexpired waiver for the finding `foreign-cordon` or `foreign-work`.
    package func isWaived(_ node: String) -> Bool {
        spec.waivers.contains {
            [.externalCordon, .externalMaintenance].contains($0.rule) && $0.subject == node && now < $0.expires
                && $0.cordonOwner == nil
        }
    }

    /// True if the user has accepted the cordon that `owner` has set on this node, with a waiver that has not expired.
    package func acceptsCordon(of node: String, by owner: String?) -> Bool {
        isWaived(node) || spec.waivers.contains { $0.isForCordon(of: node, by: owner) && now < $0.expires }
    }

    /// True if the node is cordoned, and the user has accepted that cordon with a waiver that has not expired.
    package func hasAcceptedCordon(_ node: Node) -> Bool {
        node.unschedulable && acceptsCordon(of: node.name, by: node.cordonOwner)
    }

    /// Records which of the run's nodes the watch has shown as cordoned. Only for these nodes can a later uncordon be
    /// detected.
    mutating func watchCordons() {
        for node in nodes.keys { watchCordon(node) }
    }

    mutating func watchCordon(_ node: String) {
        if nodes[node]?.isCordoned == true, cluster?.node(node)?.unschedulable == true { confirmedCordons.insert(node) }
    }

    /// Cordons a node again if a user or another tool uncordoned it during its drain. No more pods are evicted until
    /// then. If this happens to the node a second time, the run skips the node.
    ///
    /// - Returns: nil if the node is still cordoned.
    func cordonAgain(_ node: String, _ progress: NodeProgress, _ cluster: LiveCluster) -> [RunEffect]? {
        guard confirmedCordons.contains(node), cluster.node(node)?.unschedulable == false else { return nil }
        if hasEffectInFlight(node) { return [] }
        if progress.externalUncordons == 0 { return [.cordon(node: node)] }
        let steps = spec.steps[node, default: []].count
        return [.record(.skipped(node: node, because: .takenOver(by: nil, progress.stepsDone, of: steps)))]
    }

    /// After a resume, partly drained nodes must be validated against the live cluster again. Uncordons these nodes,
    /// unless their validation is already in progress.
    ///
    /// - Parameter start: the effects that lead to the start of the wave.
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
