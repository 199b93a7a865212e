package import ClusterModel
import Planning

/// Whose a node is that the run had: somebody may give it back, or take it, at any time.
extension RunStateMachine {
    /// A node that an earlier process of the run has half done, and that is no longer as this run had left it, is somebody
    /// else's by now. Only the first look after that process tells, and a host that is down says nothing.
    mutating func checkCordonOwners() {
        // Its cordons had been answered: what is open now was opened since, perhaps by its own last request.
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
            pendingSkips[node] = SkipReason.takenOver(by: owner, progress.stepsDone, of: steps)
        }
    }

    /// - Returns: nil where all nodes that the run had are still its own.
    func pendingSkipEffects() -> [RunEffect]? {
        pendingSkips.isEmpty
            ? nil : pendingSkips.sorted { $0.key < $1.key }.map { .record(.skipped(node: $0.key, because: $0.value)) }
    }

    /// It is cordoned, and this run did it.
    package func ownsCordon(_ node: Node) -> Bool {
        node.unschedulable && (node.cordonOwner.map { $0 == spec.run ?? $0 } ?? false)
    }

    /// True if a valid `foreign-cordon` or `foreign-work` waiver accepts any cordon or hold of this node.
    package func isWaived(_ node: String) -> Bool {
        spec.waivers.contains {
            [.externalCordon, .externalMaintenance].contains($0.rule) && $0.subject == node && now < $0.expires
                && $0.cordonOwner == nil
        }
    }

    /// True if a valid waiver accepts the cordon that `owner` has on this node.
    package func acceptsCordon(of node: String, by owner: String?) -> Bool {
        isWaived(node) || spec.waivers.contains { $0.isForCordon(of: node, by: owner) && now < $0.expires }
    }

    /// True if the node is cordoned, and a valid waiver accepts that cordon.
    package func hasAcceptedCordon(_ node: Node) -> Bool {
        node.unschedulable && acceptsCordon(of: node.name, by: node.cordonOwner)
    }

    /// Notes which nodes of the run the cluster has shown closed: only those can have been opened since.
    mutating func watchCordons() {
        for node in nodes.keys { watchCordon(node) }
    }

    mutating func watchCordon(_ node: String) {
        if nodes[node]?.isCordoned == true, cluster?.node(node)?.unschedulable == true { confirmedCordons.insert(node) }
    }

    /// No pod is evicted from a node that takes new ones: it is cordoned again first. Whoever gives it back a second time
    /// means it.
    ///
    /// - Returns: nil where it is closed.
    func cordonAgain(_ node: String, _ progress: NodeProgress, _ cluster: LiveCluster) -> [RunEffect]? {
        guard confirmedCordons.contains(node), cluster.node(node)?.unschedulable == false else { return nil }
        if hasEffectInFlight(node) { return [] }
        if progress.externalUncordons == 0 { return [.cordon(node: node)] }
        let steps = spec.steps[node, default: []].count
        return [.record(.skipped(node: node, because: .takenOver(by: nil, progress.stepsDone, of: steps)))]
    }

    /// Nodes that an earlier process had begun to empty go back to service while nothing proves that they may leave.
    ///
    /// - Parameter start: what is done so that the wave can begin.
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
        case .prove, .record(.skipped), .record(.waveFinished): true
        default: false
        }
    }
}
