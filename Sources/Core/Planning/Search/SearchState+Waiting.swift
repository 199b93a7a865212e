import ClusterModel

/// Pods that wait for their own node, because no other one takes them while it is out.
extension SearchState {
    /// Whether a pod that finds no place may be away as long as its node; a waiver says so, or the rule itself.
    func mayWaitForNode(_ pod: Int) -> Bool {
        if podsWaitingForNode.isEmpty { return indexed.evictionResult[pod] == .mayWaitForNode }
        return podsWaitingForNode.contains(pod) ? true : indexed.evictionResult[pod] == .mayWaitForNode
    }

    /// Whether the pod may stand on its node again beside those that come near meanwhile; it may look for those whom it needs.
    func mayReturn(_ pod: Int) -> Bool {
        // It may have started there before a taint or another label came, and be known to wait for a later node of its own.
        let home = indexed.cluster.nodes[nodeOfPod[pod]]
        guard indexed.nodeFilters.admits(pod, onReturnOf: home), hasCapacityToReturn(pod) else { return false }
        let rules = relaxed.union(.affinity)
        return InterPodRuleCheck(pod, relations, mayBeFirst: true, loose: true, relaxed: rules).allows(
            nodeOfPod[pod],
            relations
        )
    }

    /// Its controller may make it larger than it was, and others may wait for the same node.
    private func hasCapacityToReturn(_ pod: Int) -> Bool {
        let node = nodeOfPod[pod]
        let waiting = podsOnNode[node].filter { target[$0] == node } + [pod]
        // A waiver accepts the risk that a Pending pod comes first.
        let unwaived = waiting.filter { indexed.evictionResult[$0] == .moves }
        let pending = Set(unwaived.flatMap { indexed.pendingPods(aheadOf: $0, on: node) })
        return indexed.fitsWhenEmpty(node, waiting + pending)
    }

    /// Whether the budgets bear that pods are away as long as their nodes.
    ///
    /// While a pod waits, its budgets let nothing leave other nodes, and no more leave its own than they allow at once, unless
    /// it is the last to go, or nobody asked for the budget. Nor does its workload lose a pod on another node, which another budget
    /// may count, or none.
    func budgetsAllowWaiting(among pods: [Int]) -> Bool {
        let waiting = pods.filter { target[$0] == nodeOfPod[$0] && podsWaitingForNode.contains($0) }
        if waiting.isEmpty { return true }
        var homes: [Int: Int] = [:]
        var workloads: [WorkloadID: Int] = [:]
        for pod in waiting {
            for limit in limits(of: pod) { homes[limit] = nodeOfPod[pod] }
            if let id = indexed.pod(pod).workload { workloads[id] = nodeOfPod[pod] }
        }
        var evictions: [Int: Int] = [:]
        for pod in pods {
            for limit in limits(of: pod) {
                guard let home = homes[limit] else { continue }
                if home != nodeOfPod[pod] { return false }
                evictions[limit, default: 0] += 1
            }
            if let home = indexed.pod(pod).workload.flatMap({ workloads[$0] }), home != nodeOfPod[pod] { return false }
        }
        return evictions.allSatisfy { limit, count in
            count <= ledger.allowedOnNode(limit) || ledger.perNodeLimits.contains(limit)
                || ledger.limits[limit].toleratesNodeOutage
                || waiting.contains { limits(of: $0) == [limit] && isLastEviction($0, among: pods) }
        }
    }

    /// Whether all can leave their nodes though some wait for them by a waiver. That is to count for pods on other nodes, but
    /// what waits spends its budget, and those beside it need some as well.
    func allowsOtherEvictions(_ pods: [Int]) -> Bool {
        pods.allSatisfy { pod in
            guard target[pod] == nodeOfPod[pod], indexed.evictionResult[pod] == .mayWaitForNode else { return true }
            return exceededLimit(by: pod, among: pods) == nil || isLastEviction(pod, among: pods)
        }
    }

    /// A limit that lets fewer go at once than leave the pod's node with it.
    func exceededLimit(by pod: Int, among pods: [Int]) -> Int? {
        limits(of: pod).first { limit in
            !ledger.perNodeLimits.contains(limit) && !ledger.limits[limit].toleratesNodeOutage
                && pods.count { nodeOfPod[$0] == nodeOfPod[pod] && limits(of: $0).contains(limit) }
                    > ledger.allowedOnNode(limit)
        }
    }

    /// Whether a pod that waits is the one that is left when all others of its budget have their places: the budget lets them
    /// go one by one, and nobody can tell them apart.
    func isLastEviction(_ pod: Int, among pods: [Int]) -> Bool {
        guard let limit = limits(of: pod).first, ledger.allowed[limit] == 1, !ledger.perNodeLimits.contains(limit)
        else {
            return false
        }
        let matchingPods = pods.filter { $0 != pod && limits(of: $0).contains(limit) }
        return !matchingPods.isEmpty
            && matchingPods.allSatisfy {
                nodeOfPod[$0] == nodeOfPod[pod] && target[$0] != nodeOfPod[$0] && areInterchangeable($0, pod)
            }
    }

    /// Whether either could take the place of the other. Each may have a volume of its own, if the same nodes attach both.
    private func areInterchangeable(_ one: Int, _ other: Int) -> Bool {
        let cluster = indexed.cluster
        let (pod, otherPod) = (cluster.pods[one], cluster.pods[other])
        guard pod.owner == otherPod.owner, indexed.nodeFilters.rules[one] == indexed.nodeFilters.rules[other] else {
            return false
        }
        if pod.claims.isEmpty, otherPod.claims.isEmpty { return true }
        return relations.ruleSet(of: one).sharedVolumes.isEmpty && relations.ruleSet(of: other).sharedVolumes.isEmpty
            && cluster.volumes(of: pod).map(\.driver) == cluster.volumes(of: otherPod).map(\.driver)
    }

    /// Lets one of the pods that wait take a place that only the wave as a whole allows; true where the wave holds then.
    mutating func placeOneWaitingPod(of pods: [Int]) -> Bool {
        for pod in pods where target[pod] == nodeOfPod[pod] && podsWaitingForNode.contains(pod) {
            unassign(pod)
            for node in feasibleNodes(for: pod) {
                assign(node, pod: pod)
                if passesWholeWaveChecks(with: pods) { return true }
                unassign(pod)
            }
            assign(nodeOfPod[pod], pod: pod)
        }
        return false
    }

    private func limits(of pod: Int) -> [Int] {
        var limits: [Int] = []
        ledger.forEachLimit(of: pod) { limits.append($0) }
        return limits
    }

    /// Everywhere else a pod of the wave could go as things stand, but for rules that only the whole wave answers.
    func feasibleNodes(for pod: Int) -> [Int] {
        let check = InterPodRuleCheck(pod, relations, mayBeFirst: true, loose: true, relaxed: relaxed.union(.affinity))
        return indexed.nodeFilters.nodes(for: pod).filter { node in
            (phase[node] == .settled || phase[node] == .pending) && free.covers(indexed.requests, pod, at: node)
                && indexed.respectsReservations(pod, on: node, in: free) && check.allows(node, relations)
        }
    }

    /// Gives pods that wait a place that has opened since.
    mutating func placeWaitingPods() {
        var isChanged = !podsWaitingForNode.isEmpty
        while isChanged {
            isChanged = false
            for pod in wave.pods where target[pod] == nodeOfPod[pod] && podsWaitingForNode.contains(pod) {
                if placeWaitingPod(pod) { isChanged = true }
            }
        }
    }

    private mutating func placeWaitingPod(_ pod: Int) -> Bool {
        unassign(pod)
        for node in feasibleNodes(for: pod) {
            assign(node, pod: pod)
            if passesWholeWaveChecks(with: []) { return true }
            unassign(pod)
        }
        assign(nodeOfPod[pod], pod: pod)
        return false
    }

    /// The pods of a node that have to wait for it; none where that does not help.
    mutating func podsThatMustWait(for node: Int) -> Set<Int> {
        let unschedulable = unschedulablePods(of: node)
        guard unschedulable.allSatisfy({ indexed.mayWaitForNode($0, for: node) }) else { return [] }
        return podsLackingOnlyCapacity(among: unschedulable, of: node).isEmpty ? Set(unschedulable) : []
    }

    /// Pods without another place that must not wait for their node, as want of room can be mended: nobody's only pod is down for
    /// that as long as its node.
    mutating func podsLackingOnlyCapacity(among unschedulable: [Int], of node: Int) -> Set<Int> {
        // A priority below zero is for pods that make room for others.
        let only = unschedulable.filter {
            indexed.pod($0).priority >= 0 && indexed.isSingleReplica($0) && indexed.mayFindCapacity($0, besides: node)
        }
        return only.isEmpty ? [] : Set(only).subtracting(self.unschedulablePods(of: node, ignoring: .capacity))
    }
}

extension IndexedCluster {
    /// Whether somebody makes the pod again, and its node takes it once it is back; none that may go astray meanwhile.
    ///
    /// - Parameter isUncordoned: as if somebody else's cordon were gone.
    func mayWaitForNode(_ pod: Int, for node: Int, isUncordoned: Bool = false) -> Bool {
        letsPodsWait && cluster.pods[pod].mayWaitForNode && !soleNodeWebhookPods.contains(cluster.pods[pod].id)
            && nodeFilters.misschedulingNode(for: pod) == nil
            && fitsWhenEmpty(node, pendingPods(aheadOf: pod, on: node) + [pod])
            && nodeFilters.admits(pod, onReturnOf: cluster.nodes[node], isUncordoned: isUncordoned)
    }

    /// Whether the pod fits on the node when nothing else stands there that a drain evicts.
    func fitsWhenEmpty(_ node: Int, _ pod: Int) -> Bool { fitsWhenEmpty(node, CollectionOfOne(pod)) }

    /// The same of several pods together.
    func fitsWhenEmpty(_ node: Int, _ pods: some Collection<Int>) -> Bool {
        resources.indices.allSatisfy { column in
            let wanted = pods.reduce(Int64(0)) { $0 + requests[$1, column] }
            return wanted <= 0 || wanted <= capacity[node, column] - nodeBoundLoad[node, column]
        }
    }

    /// Whether room for the pod could be made elsewhere: not if it asks for what no other node has at all, such as a GPU.
    func mayFindCapacity(_ pod: Int, besides node: Int) -> Bool {
        let others = cluster.nodes.indices.filter { $0 != node }
        return resources.indices.allSatisfy { column in
            requests[pod, column] <= 0 || others.contains { has(column, on: $0) }
        }
    }

    /// A pool of storage that is full is there all the same.
    private func has(_ resource: Int, on node: Int) -> Bool {
        capacity[node, resource] > 0 || cluster.storageCapacity[cluster.nodes[node].name]?[resources[resource]] != nil
    }

    /// Whether its workload wants no other pod.
    func isSingleReplica(_ pod: Int) -> Bool {
        cluster.pods[pod].workload.flatMap { cluster.workloads[$0]?.replicas } == 1
    }
}
