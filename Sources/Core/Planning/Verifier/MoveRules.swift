import ClusterModel

extension PlanVerifier.WaveReplay {
    /// Pods that must not be evicted at all.
    func evictionFaults(_ evicted: [[Int]], wave: Int) -> [PlanViolation] {
        evicted.joined().flatMap { index -> [PlanViolation] in
            var faults: [PlanViolation.MoveViolation] = []
            if verifier.cluster.pods[index].owner == nil, !waivesBare(index) {
                faults.append(.bare(node: homeName(index) ?? ""))
            }
            if case .several(let budgets, _) = verifier.disruptionsAllowed.eviction(of: index),
                !waivesTwoBudgets(index, budgets)
            {
                faults.append(.twoBudgets(budgets))
            }
            faults += unprovenFaults(of: index)
            if verifier.cluster.pods[index].isVetoed, !waivesVeto(index) { faults.append(.vetoed) }
            if let claim = deletedClaim(of: index) { faults.append(.losesVolume(claim)) }
            if verifier.policy.jobs == .never, verifier.cluster.pods[index].isBatch { faults.append(.jobStays) }
            return faults.map { PlanViolation.move(pod(index).id, $0, wave: wave) }
        }
    }

    /// Every evicted pod has one move, from where it is to where it may run, and nothing else has one.
    func moveFaults(_ wave: Wave, evicted: [[Int]], _ fates: WaveEvictions) -> [PlanViolation] {
        let isExpected = marks(evicted.joined())
        let ended = Set(fates.ended)
        var isSeen = marks([])
        var claims: [PlanViolation] = []
        for (move, index) in zip(wave.moves, fates.moved) {
            guard let index else {
                claims.append(.move(move.pod, .unknownPod, wave: wave.number))
                continue
            }
            if isSeen[index] { claims.append(.move(move.pod, .repeated, wave: wave.number)) }
            isSeen[index] = true
            if !isExpected[index] { claims.append(.move(move.pod, .needless, wave: wave.number)) }
            if let actual = homeName(index), actual != move.from {
                claims.append(.move(move.pod, .wrongOrigin(claimed: move.from, actual: actual), wave: wave.number))
            }
            if ended.contains(index) || fates.waiting.contains(index), move.to == homeName(index) { continue }
            claims += targetFaults(of: index, move, members: fates.members, wave: wave.number)
        }
        let missing = evicted.joined().filter { !isSeen[$0] }
        return claims
            + missing.map { .move(pod($0).id, .missing(node: homeName($0) ?? ""), wave: wave.number) }
    }

    func homeName(_ pod: Int) -> String? { home[pod].map { verifier.cluster.nodes[$0].name } }

    private func targetFaults(of pod: Int, _ move: PlannedMove, members: Set<Int>, wave: Int) -> [PlanViolation] {
        var claims: [PlanViolation] = []
        if verifier.cluster.pods[pod].owner == nil, waivesBare(pod) {
            claims.append(.move(move.pod, .notMadeAgain(to: move.to), wave: wave))
        }
        if let fault = targetFault(of: pod, on: move.to, members: members) {
            claims.append(.target(move.pod, to: move.to, fault, wave: wave))
        }
        return claims
    }

    /// What the plugins NodeUnschedulable, TaintToleration, NodeAffinity and NodeDeclaredFeatures hold against a node, and
    /// what its kubelet does.
    private func targetFault(of pod: Int, on name: String, members: Set<Int>) -> PlanViolation.DestinationNodeViolation?
    {
        guard let index = verifier.nodeIndices[name] else { return .unknown }
        if members.contains(index) { return .inWave }
        if gone.contains(index) { return .replaced }
        let node = node(index)
        if !node.ready { return .notReady }
        if node.unschedulable { return .unschedulable }
        let pod = self.pod(pod)
        if let taint = pod.repellingTaint(of: node) { return .taint(taint) }
        if !pod.selectsByLabels(node) { return .nodeSelector }
        if let missing = pod.features.first(where: { !node.features.contains($0) }) { return .feature(missing) }
        if !pod.selectsByAffinity(node) { return .nodeAffinity }
        let needs = verifier.images.needs(of: pod)
        return needs.areMet(by: node) ? nil : .images(needs.unmet(by: node))
    }

    /// The plugin NodeResourcesFit: what stands on a node and all that comes there fit together, nothing preempted.
    func roomFaults(_ fates: WaveEvictions, wave: Int) -> [PlanViolation] {
        var incoming: [Int: Resources] = [:]
        for arrival in fates.arrivals {
            incoming[arrival.node, default: .zero] += demand(of: arrival.pod)
        }
        return incoming.sorted { $0.key < $1.key }.compactMap { index, request in
            let node = node(index)
            let free = verifier.cluster.offer(of: node) - used[index]
            let shortage = free.firstShortage(of: request) ?? brokenPromise(on: index, free, fates)
            return shortage.map { .room(node.name, $0, wave: wave) }
        }
    }

    /// The scheduler lets a pod come only if there is room, too, for those to which it has promised the node, unless the pod has
    /// a higher priority than they.
    private func brokenPromise(on node: Int, _ free: Resources, _ fates: WaveEvictions) -> Resources.Shortage? {
        guard let promised = verifier.promised[node] else { return nil }
        let arrivals = fates.arrivals.filter { $0.node == node }.map(\.pod)
        for priority in Set(arrivals.map { pod($0).priority }).sorted() {
            let left = promised.filter { pod($0).priority >= priority }.reduce(free) { $0 - demand(of: $1) }
            let request = arrivals.filter { pod($0).priority <= priority }.reduce(Resources.zero) {
                $0 + demand(of: $1)
            }
            if let shortage = left.firstShortage(of: request) { return shortage }
        }
        return nil
    }
}

extension PlanVerifier {
    static func promises(in cluster: Cluster, _ nodes: [String: Int]) -> [Int: [Int]] {
        cluster.places { $0.nominatedNode != nil }.reduce(into: [:]) { promises, pod in
            if let node = cluster.pods[pod].reservedNode.flatMap({ nodes[$0] }) {
                promises[node, default: []].append(pod)
            }
        }
    }
}

extension Pod {
    /// The first taint that keeps the pod away; `PreferNoSchedule` keeps nobody away.
    func repellingTaint(of node: Node) -> Taint? {
        node.taints.first { taint in
            taint.effect != .preferNoSchedule && !tolerations.contains { $0.tolerates(taint) }
        }
    }

    func selectsByLabels(_ node: Node) -> Bool { nodeSelector.allSatisfy { node.labels[$0.key] == $0.value } }

    func selectsByAffinity(_ node: Node) -> Bool {
        nodeAffinity.isEmpty || nodeAffinity.contains { $0.matches(node) }
    }

    /// Whether taints, node selector and node affinity let the pod run there.
    func isLetIn(by node: Node, mindingTaints: Bool = true) -> Bool {
        (!mindingTaints || repellingTaint(of: node) == nil) && selectsByLabels(node) && selectsByAffinity(node)
    }
}
