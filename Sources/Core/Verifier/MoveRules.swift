import ClusterModel
import PlanModel

extension PlanVerifier.WaveReplay {
    /// Finds pods that must not be evicted at all, for example because of a do-not-evict annotation. The pods' target
    /// nodes do not matter for this check.
    func evictionViolations(_ evicted: [[Int]], wave: Int) -> [PlanViolation] {
        evicted.joined().flatMap { index -> [PlanViolation] in
            var problems: [PlanViolation.PodMoveViolation] = []
            if verifier.cluster.pods[index].owner == nil, !acceptsLossOfBarePod(index) {
                problems.append(.bare(node: nodeName(index) ?? ""))
            }
            if case .several(let budgets, _) = verifier.disruptionsAllowed.applicableLimits(for: index),
                !acceptsOverlappingBudgets(index, budgets)
            {
                problems.append(.twoBudgets(budgets))
            }
            problems += riskViolations(of: index) + lossViolations(of: index)
            if verifier.cluster.pods[index].isEvictionForbidden, !acceptsForbiddenEviction(index) {
                problems.append(.doNotEvict)
            }
            if let image = unavailableImage(of: index) { problems.append(.imageUnavailable(image)) }
            if let claim = deletedClaim(of: index) { problems.append(.losesVolume(claim)) }
            if verifier.policy.jobs == .never, verifier.cluster.pods[index].isBatch { problems.append(.batchPod) }
            return problems.map { PlanViolation.move(pod(index).id, $0, wave: wave) }
        }
    }

    /// Checks the wave's list of pod moves. Each evicted pod must have exactly one move, from its own node to a valid
    /// target node. A pod that is not evicted must have no move.
    func moveViolations(_ wave: Wave, evicted: [[Int]], _ moves: WaveEvictions) -> [PlanViolation] {
        let isExpected = membership(evicted.joined())
        let ended = Set(moves.notRecreated)
        var isSeen = membership([])
        var violations: [PlanViolation] = []
        for (move, index) in zip(wave.moves, moves.podOfMove) {
            guard let index else {
                violations.append(.move(move.pod, .unknownPod, wave: wave.number))
                continue
            }
            if isSeen[index] { violations.append(.move(move.pod, .repeated, wave: wave.number)) }
            isSeen[index] = true
            if !isExpected[index] { violations.append(.move(move.pod, .notEvicted, wave: wave.number)) }
            if let actual = nodeName(index), actual != move.from {
                violations.append(.move(move.pod, .wrongOrigin(claimed: move.from, actual: actual), wave: wave.number))
            }
            if ended.contains(index) || moves.waiting.contains(index), move.to == nodeName(index) { continue }
            violations += targetViolations(of: index, move, members: moves.waveNodes, wave: wave.number)
        }
        let missing = evicted.joined().filter { !isSeen[$0] }
        return violations
            + missing.map { .move(pod($0).id, .missing(node: nodeName($0) ?? ""), wave: wave.number) }
    }

    func nodeName(_ pod: Int) -> String? { nodeOfPod[pod].map { verifier.cluster.nodes[$0].name } }

    private func targetViolations(of pod: Int, _ move: PlannedPodMove, members: Set<Int>, wave: Int) -> [PlanViolation]
    {
        var violations: [PlanViolation] = []
        if verifier.cluster.pods[pod].owner == nil, acceptsLossOfBarePod(pod) {
            violations.append(.move(move.pod, .notRecreated(to: move.to), wave: wave))
        }
        if let problem = targetViolation(of: pod, on: move.to, members: members) {
            violations.append(.target(move.pod, to: move.to, problem, wave: wave))
        }
        return violations
    }

    /// Checks that the pod may run on its target node. Applies the rules of the scheduler plugins NodeUnschedulable,
    /// TaintToleration, NodeAffinity and NodeDeclaredFeatures. Also checks that the node can run the pod's images.
    private func targetViolation(
        of pod: Int,
        on name: String,
        members: Set<Int>
    ) -> PlanViolation.DestinationNodeViolation? {
        guard let index = verifier.nodeIndices[name] else { return .unknown }
        if members.contains(index) { return .inWave }
        if removedNodes.contains(index) { return .removed }
        let node = node(index)
        if !node.ready { return .notReady }
        if node.unschedulable { return .unschedulable }
        let pod = self.pod(pod)
        if let taint = pod.untoleratedTaint(of: node) { return .taint(taint) }
        if !pod.selectsByLabels(node) { return .nodeSelector }
        if let missing = pod.features.first(where: { !node.features.contains($0) }) { return .missingFeature(missing) }
        if !pod.selectsByAffinity(node) { return .nodeAffinity }
        let needs = verifier.images.requirements(of: pod)
        return needs.areMet(by: node) ? nil : .unmetImageRequirements(needs.unmet(by: node))
    }

    /// Checks the rule of the scheduler plugin NodeResourcesFit: the existing and the incoming pods must fit on each
    /// node without preemption.
    func capacityViolations(_ moves: WaveEvictions, wave: Int) -> [PlanViolation] {
        var incoming: [Int: ResourceAmounts] = [:]
        for arrival in moves.arrivals {
            incoming[arrival.node, default: .zero] += requests(of: arrival.pod)
        }
        return incoming.sorted { $0.key < $1.key }.compactMap { index, request in
            let node = node(index)
            let free = verifier.cluster.totalAllocatable(of: node) - requestsOnNode[index]
            let shortage = free.firstShortage(of: request) ?? nominationShortage(on: index, free, moves)
            return shortage.map { .capacity(node.name, $0, wave: wave) }
        }
    }

    /// Checks that the moved pods leave room for Pending pods nominated to this node (`nominatedNodeName`). Only a
    /// higher-priority pod may take that room.
    private func nominationShortage(
        on node: Int,
        _ free: ResourceAmounts,
        _ moves: WaveEvictions
    ) -> ResourceAmounts.Shortage? {
        guard let nominated = verifier.nominatedPods[node] else { return nil }
        let arrivals = moves.arrivals.filter { $0.node == node }.map(\.pod)
        for priority in Set(arrivals.map { pod($0).priority }).sorted() {
            let left = nominated.filter { pod($0).priority >= priority }.reduce(free) { $0 - requests(of: $1) }
            let request = arrivals.filter { pod($0).priority <= priority }.reduce(ResourceAmounts.zero) {
                $0 + requests(of: $1)
            }
            if let shortage = left.firstShortage(of: request) { return shortage }
        }
        return nil
    }
}

extension PlanVerifier {
    static func findNominatedPods(in cluster: Cluster, _ nodes: [String: Int]) -> [Int: [Int]] {
        cluster.podIndices { $0.nominatedNode != nil }.reduce(into: [:]) { byNode, pod in
            if let node = cluster.pods[pod].reservedNode.flatMap({ nodes[$0] }) {
                byNode[node, default: []].append(pod)
            }
        }
    }
}

extension Pod {
    /// The first taint that the pod does not tolerate. Ignores `PreferNoSchedule`.
    func untoleratedTaint(of node: Node) -> Taint? {
        node.taints.first { taint in
            taint.effect != .preferNoSchedule && !tolerations.contains { $0.tolerates(taint) }
        }
    }

    func selectsByLabels(_ node: Node) -> Bool { nodeSelector.allSatisfy { node.labels[$0.key] == $0.value } }

    func selectsByAffinity(_ node: Node) -> Bool {
        nodeAffinity.isEmpty || nodeAffinity.contains { $0.matches(node) }
    }

    /// Whether the pod's tolerations, node selector and node affinity let it run on `node`.
    func matchesNode(_ node: Node, honoringTaints: Bool = true) -> Bool {
        (!honoringTaints || untoleratedTaint(of: node) == nil) && selectsByLabels(node) && selectsByAffinity(node)
    }
}
