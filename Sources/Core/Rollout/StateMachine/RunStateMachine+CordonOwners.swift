package import ClusterModel
import Planning

/// Tracks whether the run's nodes still have the cordon that the run has set. A user or another tool might uncordon or
/// cordon a node at any time.
extension RunStateMachine {
    /// Skips half-maintained nodes that lost this run's cordon while the run was stopped. NotReady nodes are not
    /// checked.
    ///
    /// Called once, on the first snapshot after a resume.
    mutating func checkCordonOwners() {
        // The journal shows that the run cordoned these nodes, so do not wait for the watch. A schedulable node was
        // uncordoned afterwards, possibly by the previous Evenkeel process.
        session.confirmedCordons.formUnion(session.uncheckedCordons)
        defer { session.uncheckedCordons = [] }
        for node in session.uncheckedCordons {
            guard let progress = nodes[node], progress.isCordoned, !progress.isUntouched, spec.returnsNodes,
                [.draining, .inMaintenance].contains(progress.reachedPhase),
                let liveNode = cluster?.node(node), liveNode.ready, !ownsCordon(liveNode),
                !mayIgnoreExternalBlock(node),
                !hasAcceptedCordon(liveNode)
            else { continue }
            let steps = spec.steps[node, default: []].count
            let owner = liveNode.unschedulable ? liveNode.cordonOwner ?? "" : nil
            session.lostCordons[node] = NodeSkipReason.uncordonedExternally(
                newCordonOwner: owner,
                completedSteps: progress.stepsDone,
                of: steps
            )
        }
    }

    /// The nodes to skip next, with the reasons.
    var pendingSkips: [String: NodeSkipReason] { recorded.requestedSkips.merging(session.lostCordons) { $1 } }

    /// True if this run has cordoned the node.
    package func ownsCordon(_ node: Node) -> Bool {
        node.unschedulable && (node.cordonOwner.map { $0 == spec.run ?? $0 } ?? false)
    }

    /// True if the user has accepted the finding `foreign-cordon` or `foreign-work` for this node. The run then ignores
    /// another tool's cordon and the `evenkeel.io/hold` annotation.
    package func mayIgnoreExternalBlock(_ node: String) -> Bool {
        spec.waivers.contains {
            [.externalCordon, .externalMaintenance].contains($0.rule) && $0.subject == node && now < $0.expires
                && $0.cordonOwner == nil
        }
    }

    /// True if the user currently allows maintaining this node although `owner` has cordoned it.
    package func acceptsCordon(of node: String, by owner: String?) -> Bool {
        mayIgnoreExternalBlock(node)
            || spec.waivers.contains { $0.isForCordon(of: node, by: owner) && now < $0.expires }
    }

    /// True if the node is cordoned, and the user currently allows maintaining it anyway.
    package func hasAcceptedCordon(_ node: Node) -> Bool {
        node.unschedulable && acceptsCordon(of: node.name, by: node.cordonOwner)
    }

    /// Records which of the run's cordons the watch has shown so far.
    ///
    /// The watch can lag, so a new cordon might not be visible yet. Without this record, the lag would look like an
    /// uncordon.
    mutating func trackConfirmedCordons() {
        for node in nodes.keys { watchCordon(node) }
    }

    mutating func watchCordon(_ node: String) {
        if nodes[node]?.isCordoned == true, cluster?.node(node)?.unschedulable == true {
            session.confirmedCordons.insert(node)
        }
    }

    /// Cordons a node again if a user or another tool has uncordoned it during its drain. No pods are evicted from the
    /// node until it is cordoned again. If the node is uncordoned a second time, the run skips it.
    ///
    /// - Returns: nil if the node is still cordoned.
    func cordonAgain(_ node: String, _ progress: NodeProgress, _ cluster: WatchedClusterCache) -> [RunEffect]? {
        guard session.confirmedCordons.contains(node), cluster.node(node)?.unschedulable == false else { return nil }
        if hasEffectInFlight(node) { return [] }
        if progress.externalUncordons == 0 { return [.cordon(node: node)] }
        let steps = spec.steps[node, default: []].count
        return [
            .record(
                .skipped(
                    node: node,
                    because: .uncordonedExternally(newCordonOwner: nil, completedSteps: progress.stepsDone, of: steps)
                )
            )
        ]
    }

    /// Uncordons the nodes whose drain was interrupted. While the current wave's safety check runs, its nodes stay
    /// cordoned.
    ///
    /// - Parameter start: the pending actions that start the wave.
    func uncordonInterruptedDrains(while start: [RunEffect]) -> [RunEffect] {
        let present = Set(currentWave?.nodes ?? [])
        let isValidating = (start + session.inFlight.globalEffects).contains(where: \.leadsToWaveValidation)
        return nodes.filter { $0.value.needsDrainValidation && !(isValidating && present.contains($0.key)) }.map(\.key)
            .sorted()
            .filter { !hasEffectInFlight($0) }.map { .uncordon(node: $0) }
    }
}

extension RunEffect {
    fileprivate var leadsToWaveValidation: Bool {
        switch self {
        case .validateWave, .record(.skipped), .record(.waveFinished): true
        default: false
        }
    }
}
