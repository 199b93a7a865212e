import ClusterModel
import PlanModel

/// Verifies the pods that stay Pending until their node is back. The rules for such a pod:
/// - It is recreated after its eviction.
/// - It fits on no other node.
/// - Its downtime violates no PDB.
///
/// The user can override some of these rules.
extension PlanVerifier.WaveReplay {
    func mayWaitForNode(_ pod: Int) -> Bool {
        verifier.request.letsPodsWait && verifier.cluster.pods[pod].mayWaitForNode
            && verifier.podsThatCannotWait[self.pod(pod).id] == nil && !mayBeMisscheduled(pod)
    }

    /// Whether the scheduler might put the pod on a node that cannot run its images. The pod would be stuck there.
    private func mayBeMisscheduled(_ index: Int) -> Bool {
        let pod = self.pod(index)
        let needs = verifier.images.requirements(of: pod)
        if needs.isEmpty { return false }
        return verifier.cluster.nodes.contains { node in
            !needs.areMet(by: node) && node.ready && !node.unschedulable && pod.matchesNode(node)
                && node.features.isSuperset(of: pod.features)
                && verifier.cluster.volumes(of: pod).allSatisfy { $0.allows(node) }
        }
    }

    func waitViolations(_ wave: Wave, _ moves: WaveEvictions, evicted: [[Int]]) -> [PlanViolation] {
        if moves.waiting.isEmpty { return [] }
        let ended = Set(moves.notRecreated)
        let leaving = evicted.joined().filter { !ended.contains($0) }
        let (accepted, waiting) = (
            moves.waiting.filter(acceptsPending).sorted(), moves.waiting.filter { !acceptsPending($0) }.sorted()
        )
        let others: [(Int, Int?)] =
            accepted.map { ($0, podBlocked(by: $0, among: leaving, moves.waiting)) }
            + waiting.map { ($0, conflictingEviction(with: $0, among: leaving, moves.waiting)) }
        return returnCapacityViolations(moves, wave: wave.number)
            + quorumViolations(amongWaiting: moves.waiting, wave: wave.number)
            + others.flatMap { pod, other -> [PlanViolation] in
                let conflict = other.map {
                    PlanViolation.move(self.pod(pod).id, .waitsDuringEviction(self.pod($0).id), wave: wave.number)
                }
                return [failedReturnViolation(of: pod, wave: wave.number), conflict].compactMap(\.self)
            }
    }

    /// Reports a Pending pod whose own node would reject it after the maintenance. The user cannot override this
    /// violation.
    private func failedReturnViolation(of pod: Int, wave: Int) -> PlanViolation? {
        guard let node = nodeOfPod[pod].map(node) else { return nil }
        return returnViolation(of: pod, to: node).map { .target(self.pod(pod).id, to: node.name, $0, wave: wave) }
    }

    /// Some pods stay Pending until their node is back. This reports the nodes that then lack room for them. A
    /// recreated pod might request more, or other pods might take the room first.
    private func returnCapacityViolations(_ moves: WaveEvictions, wave: Int) -> [PlanViolation] {
        moves.waveNodes.sorted().compactMap { index in
            let own = podsOnNode[index].filter(moves.waiting.contains)
            if own.isEmpty { return nil }
            let staying = podsOnNode[index].filter { verifier.needsNoTarget[$0] && !self.pod($0).terminating }
            let free = staying.reduce(verifier.cluster.totalAllocatable(of: node(index))) { $0 - requests(of: $1) }
            func shortage(for pods: [Int]) -> ResourceAmounts.Shortage? {
                free.firstShortage(of: pods.reduce(ResourceAmounts.zero) { $0 + requests(of: $1) })
            }
            if let lack = shortage(for: own) { return .capacity(node(index).name, lack, wave: wave) }
            let otherWaiting = moves.waiting.filter { nodeOfPod[$0] != index && mayComeBack($0, to: node(index)) }
            let competitors = own + otherWaiting
            guard let lack = shortage(for: competitors), !areInterchangeable(competitors) else { return nil }
            return .capacity(node(index).name, lack, wave: wave)
        }
    }

    /// Whether the scheduler might put the Pending pod on this drained node, once the node is back in service.
    private func mayComeBack(_ pod: Int, to node: Node) -> Bool {
        returnViolation(of: pod, to: node) == nil && node.features.isSuperset(of: self.pod(pod).features)
            && verifier.images.requirements(of: self.pod(pod)).areMet(by: node)
    }

    /// True if these Pending pods have equal requests, and can run on each other's nodes. Then every pod finds room, no
    /// matter which node comes back first.
    private func areInterchangeable(_ pods: [Int]) -> Bool {
        let request = requests(of: pods[0])
        let isOneSize = pods.allSatisfy { pod in
            let other = requests(of: pod)
            return request.covers(other) && other.covers(request)
        }
        return isOneSize
            && Set(pods.compactMap { nodeOfPod[$0] }).allSatisfy { index in
                pods.allSatisfy { mayComeBack($0, to: node(index)) }
            }
    }

    /// Returns why the pod could not return to its node after the maintenance.
    ///
    /// Assumes that the `node.kubernetes.io/` taints are gone. Another user's or tool's cordon stays.
    private func returnViolation(of pod: Int, to node: Node) -> PlanViolation.DestinationNodeViolation? {
        if node.unschedulable, !isOwnCordon(node) { return .unschedulable }
        var back = node
        back.taints.removeAll { $0.key.hasPrefix("node.kubernetes.io/") }
        let pod = self.pod(pod)
        if let taint = pod.untoleratedTaint(of: back) { return .taint(taint) }
        if !pod.selectsByLabels(back) { return .nodeSelector }
        if !pod.selectsByAffinity(back) { return .nodeAffinity }
        if let rule = pod.topologySpread.first(where: { back.labels[$0.topologyKey] == nil }) {
            return .spreadKey(rule.topologyKey)
        }
        for claim in pod.claims.map({ ClaimID(namespace: pod.id.namespace, name: $0) }) {
            let volume = verifier.cluster.volumes[claim]
            if volume == nil, !verifier.cluster.missingKinds.contains(.volumes) { return .unknownVolume(claim) }
            if volume?.binding == .unbound { return .unboundVolume(claim) }
            if volume?.allows(back) == false { return .unreachableVolume(claim) }
        }
        return nil
    }

    /// Returns a pod on the same node that cannot be evicted while `pod` is Pending. This happens when `pod` uses up
    /// their shared disruption limit, such as a PDB.
    private func podBlocked(by pod: Int, among leaving: [Int], _ waiting: Set<Int>) -> Int? {
        for limit in limitIndices(pod) where !toleratesNodeOutage(limit) {
            let matchingPods = leaving.filter { nodeOfPod[$0] == nodeOfPod[pod] && limitIndices($0).contains(limit) }
            if matchingPods.count <= allowedOnNode(limit) || isLastEviction(pod, after: matchingPods, waiting) {
                continue
            }
            if let other = matchingPods.first(where: { $0 != pod }) { return other }
        }
        return nil
    }

    /// Returns a pod that must not be evicted while `pod` is Pending.
    ///
    /// On other nodes, that is any pod with the same workload or disruption limit. On the same node, pods may be down
    /// together as far as the limit allows.
    private func conflictingEviction(with pod: Int, among leaving: [Int], _ waiting: Set<Int>) -> Int? {
        if let workload = verifier.cluster.pods[pod].workload,
            let away = leaving.first(where: {
                nodeOfPod[$0] != nodeOfPod[pod] && verifier.cluster.pods[$0].workload == workload
            })
        {
            return away
        }
        for limit in Set(limitIndices(pod)) {
            let matchingPods = leaving.filter { limitIndices($0).contains(limit) }
            if let away = matchingPods.first(where: { nodeOfPod[$0] != nodeOfPod[pod] }) { return away }
            if matchingPods.count <= allowedOnNode(limit) || toleratesNodeOutage(limit) { continue }
            if isLastEviction(pod, after: matchingPods, waiting) { continue }
            if let other = matchingPods.first(where: { $0 != pod }) { return other }
        }
        return nil
    }

    private func allowedOnNode(_ limit: Int) -> Int {
        max(allowedEvictions[limit], verifier.disruptionsAllowed.limits[limit].allowedOnNode)
    }

    /// True if this limit, such as a PDB, allows losing one whole node. All its pods on that node may be down during
    /// the maintenance.
    private func toleratesNodeOutage(_ limit: Int) -> Bool {
        verifier.disruptionsAllowed.limits[limit].isPerNode
            || verifier.disruptionsAllowed.limits[limit].toleratesNodeOutage
    }

    /// Whether this pod can be evicted last. It will stay Pending, so an earlier eviction could block the other pods.
    ///
    /// Its disruption limit, such as a PDB, must allow one eviction at a time. The other pods must be interchangeable
    /// with this pod, and must move to other nodes.
    func isLastEviction(_ pod: Int, after matchingPods: [Int], _ waiting: Set<Int>) -> Bool {
        let limits = limitIndices(pod)
        guard limits.count == 1, allowedEvictions[limits[0]] == 1 else { return false }
        return matchingPods.allSatisfy { other in
            other == pod
                || !waiting.contains(other) && self.pod(other).owner == self.pod(pod).owner
                    && haveEquivalentVolumes(pod, other)
        }
    }

    /// True if the volumes of both pods work on the same nodes. Either pod can then take a free node, so their eviction
    /// order does not matter.
    private func haveEquivalentVolumes(_ one: Int, _ other: Int) -> Bool {
        let (volumes, others) = (verifier.cluster.volumes(of: pod(one)), verifier.cluster.volumes(of: pod(other)))
        if volumes.isEmpty, others.isEmpty { return true }
        let users = verifier.claimUsers
        let isTied = (volumes + others).contains { $0.attachesToOneNode && users[$0.claim, default: []].count > 1 }
        return !isTied && volumes.map(\.driver) == others.map(\.driver)
            && Set(volumes.map(VolumeNodeConstraints.init)) == Set(others.map(VolumeNodeConstraints.init))
    }

    /// The disruption limits, such as PDBs, that the pod's eviction counts against.
    func limitIndices(_ pod: Int) -> [Int] {
        switch verifier.disruptionsAllowed.applicableLimits(for: pod) {
        case .free: []
        case .counted(let limit): [limit]
        case .several(_, let limits): limits
        }
    }
}

/// The node affinity and topology of a volume.
private struct VolumeNodeConstraints: Hashable {
    var nodes: [NodeSelectorTerm]
    var topology: [String: Set<String>]

    init(_ volume: Volume) { (nodes, topology) = (volume.nodeAffinity, volume.topology) }
}

extension PlanVerifier.WaveReplay {
    /// How many other nodes the verifier tries for a pod that the plan leaves Pending.
    private static let maxCandidates = 4

    /// Finds pods that the plan leaves Pending although they fit on another node.
    ///
    /// Call this before the wave is applied, and only if the wave has no other violations.
    func needlessWaits(in wave: Wave) -> [PlanViolation] {
        wave.moves.indices.compactMap { index in
            let move = wave.moves[index]
            guard move.to == move.from, let pod = verifier.cluster.podIndex(of: move.pod), mayWaitForNode(pod),
                !acceptsPending(pod)
            else {
                return nil
            }
            for node in candidates(for: pod, in: wave) where reachesVolumes(of: pod, from: node) {
                var other = wave
                other.moves[index].to = self.node(node).name
                var trial = self
                trial.arePodsDownTogether = wave.moves.allSatisfy {
                    $0.to == $0.from || verifier.cluster.pod($0.pod)?.workload != self.pod(pod).workload
                }
                if trial.perform(other).allSatisfy({ isUnmetReturnAffinity($0, in: other) }) {
                    return .move(move.pod, .waitsNeedlessly(couldRunOn: self.node(node).name), wave: wave.number)
                }
            }
            return nil
        }
    }

    /// True if the violation is about the pod affinity of a pod that waits for its own node.
    ///
    /// The scheduler ignores a waiting pod when it places others. So `needlessWaits` ignores this violation too.
    private func isUnmetReturnAffinity(_ claim: PlanViolation, in wave: Wave) -> Bool {
        guard case .target(let pod, _, .affinity, _) = claim else { return false }
        return wave.moves.contains { $0.pod == pod && $0.to == $0.from }
    }

    /// Up to `maxCandidates` other nodes that might accept a pod that the plan leaves Pending.
    private func candidates(for pod: Int, in wave: Wave) -> [Int] {
        let value = self.pod(pod)
        let (request, needs) = (self.requests(of: pod), verifier.images.requirements(of: value))
        var found: [Int] = []
        for index in verifier.nodes(namedBy: value) {
            // Check the pod's node selector, affinity, tolerations and image requirements first. The plan found no
            // other node for this pod, so these checks usually exclude most nodes.
            if value.matchesNode(verifier.cluster.nodes[index]), needs.areMet(by: verifier.cluster.nodes[index]),
                mightTake(index, pod, asking: request, in: wave)
            {
                found.append(index)
            }
            if found.count == Self.maxCandidates { break }
        }
        return found
    }

    private func mightTake(_ index: Int, _ pod: Int, asking request: ResourceAmounts, in wave: Wave) -> Bool {
        let node = self.node(index)
        // Ignore a node that is the `nominatedNodeName` of a Pending pod. The scheduler reserves the node's free
        // capacity for that pod.
        return node.ready && !node.unschedulable && !wave.nodes.contains(node.name) && !removedNodes.contains(index)
            && verifier.nominatedPods[index] == nil
            && (verifier.cluster.totalAllocatable(of: node) - requestsOnNode[index]).firstShortage(of: request) == nil
            && antiAffinityViolations(of: pod, on: index).isEmpty
    }

    /// Whether the pod's volumes can be used on the node. This quick test avoids simulating a whole wave with a move
    /// that would fail anyway.
    private func reachesVolumes(of index: Int, from node: Int) -> Bool {
        let pod = self.pod(index)
        return pod.claims.allSatisfy { name in
            let volume = verifier.cluster.volumes[ClaimID(namespace: pod.id.namespace, name: name)]
            return volume?.allows(self.node(node)) ?? true
        }
    }
}

extension PlanVerifier {
    private static let hostKey = "kubernetes.io/hostname"

    static func hosts(among nodes: [Node]) -> [String: [Int]] {
        Dictionary(grouping: nodes.indices) { nodes[$0].labels[hostKey] ?? "" }
    }

    /// The candidate nodes for the pod. Its node selector or affinity might require one hostname. Then only nodes with
    /// that hostname are candidates. Otherwise all nodes are.
    fileprivate func nodes(namedBy pod: Pod) -> [Int] {
        if let host = pod.nodeSelector[Self.hostKey] { return nodesByHostname[host, default: []] }
        let terms = pod.nodeAffinity
        let named = terms.count == 1 ? terms[0].matchExpressions.first { $0.key == Self.hostKey } : nil
        if let named, named.operator == .in, named.values.count == 1 {
            return nodesByHostname[named.values[0], default: []]
        }
        return Array(cluster.nodes.indices)
    }
}
