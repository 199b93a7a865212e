import ClusterModel

/// Handles evicted pods that fit on no other node, and so stay Pending until their own node is back.
extension WaveSearchState {
    /// Whether the pod may stay Pending until its own node is back. Either the user has accepted that with a waiver, or
    /// the search found no other way to drain the node.
    func mayWaitForNode(_ pod: Int) -> Bool {
        if podsWaitingForNode.isEmpty { return indexed.evictionResult[pod] == .mayWaitForNode }
        return podsWaitingForNode.contains(pod) ? true : indexed.evictionResult[pod] == .mayWaitForNode
    }

    /// Whether the pod could start on its own node again after the maintenance. Considers the pods that the wave moves
    /// into the same topology domain. Pod affinity is checked later.
    func mayReturn(_ pod: Int) -> Bool {
        // The node may no longer accept the pod, for example because of a taint or label that was added after the pod
        // started.
        let home = indexed.cluster.nodes[nodeOfPod[pod]]
        guard indexed.nodeFilters.admits(pod, onReturnOf: home), hasCapacityToReturn(pod) else { return false }
        let rules = relaxed.union(.affinity)
        return InterPodRuleCheck(pod, relations, mayBeFirst: true, loose: true, relaxed: rules).allows(
            nodeOfPod[pod],
            relations
        )
    }

    /// Whether the replacement pod fits on its old node after the maintenance, together with the other pods that return
    /// there. The replacement may request more than the old pod.
    private func hasCapacityToReturn(_ pod: Int) -> Bool {
        let node = nodeOfPod[pod]
        let waiting = podsOnNode[node].filter { target[$0] == node } + [pod]
        // Other pods were already Pending before the drain, and may take the node's free capacity first. An evicted pod
        // could then not return to the node. Skip this check for pods with a waiver, because the user has accepted the
        // risk for them.
        let unwaived = waiting.filter { indexed.evictionResult[$0] == .moves }
        let pending = Set(unwaived.flatMap { indexed.pendingPods(aheadOf: $0, on: node) })
        return indexed.fitsWhenEmpty(node, waiting + pending)
    }

    /// Whether the disruption limits, such as PDBs, allow pods to stay Pending until their own node is back.
    ///
    /// While such a pod is Pending, two rules apply. First, on other nodes, the wave must not evict pods with the same
    /// workload or the same limit. Second, the evictions on the pod's own node must stay within the limit.
    ///
    /// The second rule has two exceptions: the Pending pod is evicted last, or the limit lets all pods of one node be
    /// down together.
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

    /// Whether all of the pods can be evicted. The user has accepted that some of them stay Pending until their node is
    /// back. But a Pending pod uses up an allowed disruption of its PDB. The PDB may then block the eviction of other
    /// pods on the same node.
    func allowsOtherEvictions(_ pods: [Int]) -> Bool {
        pods.allSatisfy { pod in
            guard target[pod] == nodeOfPod[pod], indexed.evictionResult[pod] == .mayWaitForNode else { return true }
            return exceededLimit(by: pod, among: pods) == nil || isLastEviction(pod, among: pods)
        }
    }

    /// Finds a disruption limit, such as a PDB, that would be exceeded if its pods on this node were all down together.
    /// Only the limits of `pod` are checked. Nil if there is none.
    func exceededLimit(by pod: Int, among pods: [Int]) -> Int? {
        limits(of: pod).first { limit in
            !ledger.perNodeLimits.contains(limit) && !ledger.limits[limit].toleratesNodeOutage
                && pods.count { nodeOfPod[$0] == nodeOfPod[pod] && limits(of: $0).contains(limit) }
                    > ledger.allowedOnNode(limit)
        }
    }

    /// Whether the pod can be treated as the last pod evicted from its node. The pod stays Pending until that node is
    /// back. If it goes last, it blocks no other eviction.
    ///
    /// There are two conditions. The pod's disruption limit, such as a PDB, must allow exactly one eviction at a time.
    /// The limit's other pods must be interchangeable with this pod, and must move to other nodes.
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

    /// Whether the two pods can run on the same nodes, so that they could swap their target nodes. The pods may have
    /// different volumes, if the same nodes can attach both volumes.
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

    /// Tries to find another node for one of the `pods`, so that it need not stay Pending until its own node is back.
    /// Returns true if the wave passes its checks with that move.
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

    /// All other nodes on which the pod fits now. Ignores the rules that are checked only after all pods of the wave
    /// are placed, such as topology spread.
    func feasibleNodes(for pod: Int) -> [Int] {
        let check = InterPodRuleCheck(pod, relations, mayBeFirst: true, loose: true, relaxed: relaxed.union(.affinity))
        return indexed.nodeFilters.nodes(for: pod).filter { node in
            (phase[node] == .settled || phase[node] == .pending) && free.covers(indexed.requests, pod, at: node)
                && indexed.respectsReservations(pod, on: node, in: free) && check.allows(node, relations)
        }
    }

    /// Tries again to find another node for each pod that was planned to stay Pending until its own node is back.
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

    /// The pods of `node` that fit nowhere else, and would have to stay Pending until the node is back. Empty if the
    /// node could not be drained even then.
    mutating func podsThatMustWait(for node: Int) -> Set<Int> {
        let unschedulable = unschedulablePods(of: node)
        guard unschedulable.allSatisfy({ indexed.mayWaitForNode($0, for: node) }) else { return [] }
        return podsLackingOnlyCapacity(among: unschedulable, of: node).isEmpty ? Set(unschedulable) : []
    }

    /// Returns the pods of single-replica workloads that cannot move only because the other nodes are too full. The
    /// user can solve this by adding capacity. So the planner does not let these pods stay Pending until their node is
    /// back.
    mutating func podsLackingOnlyCapacity(among unschedulable: [Int], of node: Int) -> Set<Int> {
        // Leave out pods with a negative priority. They are placeholders that exist to be preempted, so their downtime
        // does not matter.
        let only = unschedulable.filter {
            indexed.pod($0).priority >= 0 && indexed.isSingleReplica($0) && indexed.mayFindCapacity($0, besides: node)
        }
        return only.isEmpty ? [] : Set(only).subtracting(self.unschedulablePods(of: node, ignoring: .capacity))
    }
}

extension IndexedCluster {
    /// Whether the pod may stay Pending until its own node is back. There are three conditions. The pod's controller
    /// must recreate it. Its node must accept it after the maintenance. Meanwhile, the scheduler must not be able to
    /// put it on a node where it cannot start.
    ///
    /// - Parameter isUncordoned: If true, a cordon that another user or tool has set is ignored.
    func mayWaitForNode(_ pod: Int, for node: Int, isUncordoned: Bool = false) -> Bool {
        letsPodsWait && cluster.pods[pod].mayWaitForNode && !soleNodeWebhookPods.contains(cluster.pods[pod].id)
            && nodeFilters.misschedulingNode(for: pod) == nil
            && fitsWhenEmpty(node, pendingPods(aheadOf: pod, on: node) + [pod])
            && nodeFilters.admits(pod, onReturnOf: cluster.nodes[node], isUncordoned: isUncordoned)
    }

    /// Whether the pod fits on the node after the node is drained. DaemonSet pods and similar pods stay on the node,
    /// and still use capacity.
    func fitsWhenEmpty(_ node: Int, _ pod: Int) -> Bool { fitsWhenEmpty(node, CollectionOfOne(pod)) }

    /// Whether the pods fit on the node together after the node is drained. DaemonSet pods and similar pods stay on the
    /// node, and still use capacity.
    func fitsWhenEmpty(_ node: Int, _ pods: some Collection<Int>) -> Bool {
        resources.indices.allSatisfy { column in
            let wanted = pods.reduce(Int64(0)) { $0 + requests[$1, column] }
            return wanted <= 0 || wanted <= capacity[node, column] - nodeBoundLoad[node, column]
        }
    }

    /// Whether the pod could fit on another node if capacity were freed on that node. False if the pod requests a
    /// resource that no other node has, such as a GPU.
    func mayFindCapacity(_ pod: Int, besides node: Int) -> Bool {
        let others = cluster.nodes.indices.filter { $0 != node }
        return resources.indices.allSatisfy { column in
            requests[pod, column] <= 0 || others.contains { has(column, on: $0) }
        }
    }

    /// Whether the node offers the resource at all, even if none of it is free. For example, true for a storage pool
    /// that is full.
    private func has(_ resource: Int, on node: Int) -> Bool {
        capacity[node, resource] > 0 || cluster.storageCapacity[cluster.nodes[node].name]?[resources[resource]] != nil
    }

    /// Whether the pod's workload has exactly one replica.
    func isSingleReplica(_ pod: Int) -> Bool {
        cluster.pods[pod].workload.flatMap { cluster.workloads[$0]?.replicas } == 1
    }
}
