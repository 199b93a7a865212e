import ClusterModel
import PlanModel

extension PlanVerifier.WaveReplay {
    /// Checks that each node exists, is requested, is planned only once, and is Ready. No other user or tool may be
    /// maintaining it.
    func nodeViolations(_ wave: Wave) -> [PlanViolation] {
        var seen: Set<String> = []
        let version = version(of: wave)
        return wave.nodes.flatMap { name -> [PlanViolation] in
            let isRepeated = !seen.insert(name).inserted || wasMaintained(name, to: version)
            let repeated: [PlanViolation.NodeViolation] = isRepeated ? [.repeated] : []
            return (repeated + violations(ofNode: name)).map { PlanViolation.node(name, $0, wave: wave.number) }
        } + replacementViolations(wave)
    }

    /// Whether an earlier wave has already maintained the node. A node may appear in a second wave only for an upgrade
    /// to a higher version.
    private func wasMaintained(_ name: String, to version: Version?) -> Bool {
        guard maintained.contains(name) else { return false }
        guard let version, let index = verifier.nodeIndices[name], let reached = kubeletVersions[index] else {
            return true
        }
        return reached >= version
    }

    /// The violations of one node. A node must be Ready, unless it is being replaced.
    private func violations(ofNode name: String) -> [PlanViolation.NodeViolation] {
        guard let index = verifier.nodeIndices[name] else { return [.unknown] }
        let node = node(index)
        var found: [PlanViolation.NodeViolation] = []
        if !verifier.request.includes(node) { found.append(.notChosen) }
        if !node.ready, verifier.request.returnsNodes, !waives(.nodeNotReady, node: name) { found.append(.notReady) }
        if node.ready, !isBeingDrained(node), let pod = podsOnNode[index].first(where: isStuck) {
            found.append(.stuckPod(self.pod(pod).id))
        }
        return found + localDataViolations(of: node) + (externalViolation(of: node).map { [$0] } ?? [])
    }

    /// Reports a node that another user or tool has cordoned or is maintaining, unless the user has accepted that.
    func externalViolation(of node: Node) -> PlanViolation.NodeViolation? {
        let work = externalMaintenance(on: node)
        guard isCordonedByOthers(node) || work != nil else { return nil }
        if waives(.externalCordon, node: node.name) || waives(.externalMaintenance, node: node.name) { return nil }
        return work.map { .externalMaintenance($0) } ?? .externalCordon(by: node.cordonOwner)
    }

    /// Whether another tool or user has taken the node out of service. An `evenkeel.io/hold` annotation alone does not
    /// count, because it only postpones the node's maintenance.
    func isTakenOutByOthers(_ node: Node) -> Bool {
        externalViolation(of: node) != nil
            && (isCordonedByOthers(node) || externalMaintenance(on: node)?.takesNodeOut == true)
    }

    private func isCordonedByOthers(_ node: Node) -> Bool {
        node.unschedulable && !isOwnCordon(node) && !waivers.ownCordons.contains(node.name)
    }

    func isOwnCordon(_ node: Node) -> Bool {
        guard let owner = node.cordonOwner else { return false }
        return verifier.run == nil || verifier.run == owner
    }

    /// Whether the drain of the node has already begun: the run that executes this plan has cordoned the node.
    private func isBeingDrained(_ node: Node) -> Bool {
        node.unschedulable && node.cordonOwner != nil && node.cordonOwner == verifier.run
    }

    /// Checks that the replacement node exists and accepts pods.
    private func replacementViolations(_ wave: Wave) -> [PlanViolation] {
        guard case .replace(let replaced, let name?) = verifier.request.purpose else { return [] }
        func nodeViolations(_ violation: PlanViolation.NodeViolation) -> [PlanViolation] {
            [.node(name, violation, wave: wave.number)]
        }
        guard name != replaced, let node = verifier.nodeIndices[name].map(node) else {
            return nodeViolations(.noReplacement)
        }
        if !node.ready { return nodeViolations(.replacementNotReady) }
        if node.unschedulable { return nodeViolations(.replacementCordoned) }
        return verifier.cluster.podsEvictedByTaints(from: name).flatMap {
            nodeViolations(.replacementTaintEvicts($0.id))
        }
    }
}
