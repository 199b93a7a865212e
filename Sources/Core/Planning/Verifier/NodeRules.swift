import ClusterModel

extension PlanVerifier.WaveReplay {
    /// Every node exists, is chosen, comes once, and is neither broken nor in somebody else's hands.
    func nodeFaults(_ wave: Wave) -> [PlanViolation] {
        var seen: Set<String> = []
        let version = version(of: wave)
        return wave.nodes.flatMap { name -> [PlanViolation] in
            let isRepeated = !seen.insert(name).inserted || wasServiced(name, to: version)
            let repeated: [PlanViolation.NodeViolation] = isRepeated ? [.repeated] : []
            return (repeated + faults(ofNode: name)).map { PlanViolation.node(name, $0, wave: wave.number) }
        } + replacementFaults(wave)
    }

    /// A node comes again only to be brought to a higher version than it has got.
    private func wasServiced(_ name: String, to version: Version?) -> Bool {
        guard serviced.contains(name) else { return false }
        guard let version, let index = verifier.nodeIndices[name], let reached = versions[index] else { return true }
        return reached >= version
    }

    /// A dead node may be replaced; for every other purpose it must be Ready.
    private func faults(ofNode name: String) -> [PlanViolation.NodeViolation] {
        guard let index = verifier.nodeIndices[name] else { return [.unknown] }
        let node = node(index)
        var faults: [PlanViolation.NodeViolation] = []
        if !verifier.campaign.includes(node) { faults.append(.notChosen) }
        if !node.ready, verifier.campaign.returnsNodes, !waives(.nodeNotReady, node: name) { faults.append(.notReady) }
        if node.ready, !isBeingDrained(node), let pod = podsOnNode[index].first(where: isStuck) {
            faults.append(.keepsPod(self.pod(pod).id))
        }
        return faults + (foreignFault(of: node).map { [$0] } ?? [])
    }

    /// Somebody else has the node.
    func foreignFault(of node: Node) -> PlanViolation.NodeViolation? {
        let work = worker(on: node)
        guard isCordonedByOthers(node) || work != nil else { return nil }
        if waives(.foreignCordon, node: node.name) || waives(.foreignWork, node: node.name) { return nil }
        return work.map { .foreignWork($0) } ?? .foreignCordon(by: node.cordonOwner)
    }

    /// A node that is only held stays in service.
    func isTakenOutByOthers(_ node: Node) -> Bool {
        foreignFault(of: node) != nil && (isCordonedByOthers(node) || worker(on: node)?.takesNodeOut == true)
    }

    private func isCordonedByOthers(_ node: Node) -> Bool {
        node.unschedulable && !isOwnCordon(node) && !waivers.ownCordons.contains(node.name)
    }

    func isOwnCordon(_ node: Node) -> Bool {
        guard let owner = node.cordonOwner else { return false }
        return verifier.run == nil || verifier.run == owner
    }

    /// By the run that asks, which waits for its pods already. Whoever else has cordoned it does not wait for them.
    private func isBeingDrained(_ node: Node) -> Bool {
        node.unschedulable && node.cordonOwner != nil && node.cordonOwner == verifier.run
    }

    /// The machine that takes a node's place is there and takes pods.
    private func replacementFaults(_ wave: Wave) -> [PlanViolation] {
        guard case .replace(let replaced, let name?) = verifier.campaign.purpose else { return [] }
        func fault(_ fault: PlanViolation.NodeViolation) -> [PlanViolation] { [.node(name, fault, wave: wave.number)] }
        guard name != replaced, let node = verifier.nodeIndices[name].map(node) else { return fault(.noReplacement) }
        if !node.ready { return fault(.replacementNotReady) }
        if node.unschedulable { return fault(.replacementCordoned) }
        return verifier.cluster.podsDrivenOff(from: name).flatMap { fault(.replacementDrivesOff($0.id)) }
    }
}
