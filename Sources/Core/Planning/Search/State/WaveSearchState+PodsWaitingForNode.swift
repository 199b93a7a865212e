import ClusterModel
import PlanModel

/// Handles evicted pods that fit on no other node, and so stay Pending until their own node is back.
extension WaveSearchState {
    /// Whether the pod may stay Pending until its own node is back. True if the user has accepted that, or if the drain
    /// is otherwise impossible.
    func mayWaitForNode(_ pod: Int) -> Bool {
        if podsWaitingForNode.isEmpty { return indexed.evictionResult[pod] == .mayWaitForNode }
        return podsWaitingForNode.contains(pod) ? true : indexed.evictionResult[pod] == .mayWaitForNode
    }

    /// Whether the pod could start on its own node again after the maintenance. Other pods might move into its topology
    /// domain meanwhile, so they count too. Pod affinity is checked later.
    func mayReturn(_ pod: Int) -> Bool {
        // The node might no longer accept the pod, for example because of a taint or label that was added after the pod
        // started.
        let home = indexed.cluster.nodes[nodeOfPod[pod]]
        guard indexed.nodeFilters.admits(pod, onReturnOf: home), hasCapacityToReturn(pod) else { return false }
        let rules = ignoredRules.union(.affinity)
        return InterPodRuleCheck(pod, relations, mayBeFirst: true, defersSpread: true, relaxed: rules).allows(
            nodeOfPod[pod],
            relations
        )
    }

    /// Whether the replacement pod fits on its old node after the maintenance, together with the other pods that return
    /// there. The replacement might request more than the old pod.
    private func hasCapacityToReturn(_ pod: Int) -> Bool {
        let node = nodeOfPod[pod]
        let waiting = podsOnNode[node].filter { target[$0] == node } + [pod]
        // Older Pending pods might fill the node before an evicted pod returns. Count them, unless the user has allowed
        // the evicted pod to stay Pending.
        let unwaived = waiting.filter { indexed.evictionResult[$0] == .moves }
        let pending = Set(unwaived.flatMap { indexed.pendingPods(aheadOf: $0, on: node) })
        return indexed.fitsWhenEmpty(node, waiting + pending)
    }

    /// True if the disruption limits, such as PDBs, let pods stay Pending until their node is back.
    ///
    /// While a pod waits, no other node may lose a pod of the same workload or limit.
    ///
    /// The evictions on the pod's own node must stay within the limit. They may exceed it if the waiting pod is evicted
    /// last, or with `toleratesNodeOutage`.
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
            if count > 1, losesQuorum(under: limit, without: waiting) { return false }
            return count <= ledger.allowedOnNode(limit) || ledger.perNodeLimits.contains(limit)
                || ledger.limits[limit].toleratesNodeOutage
                || waiting.contains { limits(of: $0) == [limit] && isLastEviction($0, among: pods) }
        }
    }

    private func losesQuorum(under limit: Int, without waiting: [Int]) -> Bool {
        guard let quorum = ledger.limits[limit].quorum, !ledger.limits[limit].isQuorumWaived else { return false }
        let down = waiting.count { indexed.pod($0).isHealthy && limits(of: $0).contains(limit) }
        return down > 1 && quorum.isLost(without: down)
    }

    /// Whether all `pods` can be evicted, although some of them then stay Pending. A Pending pod uses up its PDB, which
    /// might block the other evictions.
    func allowsOtherEvictions(_ pods: [Int]) -> Bool {
        pods.allSatisfy { pod in
            guard target[pod] == nodeOfPod[pod], indexed.evictionResult[pod] == .mayWaitForNode else { return true }
            return exceededLimit(by: pod, among: pods) == nil || isLastEviction(pod, among: pods)
        }
    }

    /// Checks whether `pod` may be down together with the other `pods` on its node. Returns the exceeded disruption
    /// limit, such as a PDB, or nil.
    func exceededLimit(by pod: Int, among pods: [Int]) -> Int? {
        limits(of: pod).first { limit in
            !ledger.perNodeLimits.contains(limit) && !ledger.limits[limit].toleratesNodeOutage
                && pods.count { nodeOfPod[$0] == nodeOfPod[pod] && limits(of: $0).contains(limit) }
                    > ledger.allowedOnNode(limit)
        }
    }

    /// A Pending pod uses up its PDB, and would block later evictions. True if `pod` can avoid that by being evicted
    /// last.
    ///
    /// The PDB, or Evenkeel's own limit, must allow exactly one eviction at a time. Its other pods must move to other
    /// nodes, and be interchangeable with `pod`.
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
        guard pod.owner == otherPod.owner,
            indexed.nodeFilters.requirementSetOfPod[one] == indexed.nodeFilters.requirementSetOfPod[other]
        else {
            return false
        }
        if pod.claims.isEmpty, otherPod.claims.isEmpty { return true }
        return relations.ruleSet(of: one).sharedVolumeCounters.isEmpty
            && relations.ruleSet(of: other).sharedVolumeCounters.isEmpty
            && cluster.volumes(of: pod).map(\.driver) == cluster.volumes(of: otherPod).map(\.driver)
    }

    /// Tries to move one of these Pending pods to another node. Returns true if the wave then passes its checks.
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
        let check = InterPodRuleCheck(
            pod,
            relations,
            mayBeFirst: true,
            defersSpread: true,
            relaxed: ignoredRules.union(.affinity)
        )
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

    /// The pods of `node` that fit nowhere else, and so must stay Pending until the node is back. Empty if any of them
    /// is not allowed to wait.
    mutating func podsThatMustWait(for node: Int) -> Set<Int> {
        let unschedulable = unschedulablePods(of: node)
        guard unschedulable.allSatisfy({ indexed.mayWaitForNode($0, for: node) }) else { return [] }
        return podsLackingOnlyCapacity(among: unschedulable, of: node).isEmpty ? Set(unschedulable) : []
    }

    /// Returns the single-replica pods whose only problem is a lack of free capacity. The planner does not leave them
    /// Pending, because the user can add capacity.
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
    /// True if the pod may stay Pending until its own node is back. This needs three things:
    /// - The pod is recreated.
    /// - Its node accepts it again.
    /// - The scheduler cannot put it on another node where it would fail to start.
    ///
    /// - Parameter isUncordoned: If true, a cordon of another user or tool is ignored.
    func mayWaitForNode(_ pod: Int, for node: Int, isUncordoned: Bool = false) -> Bool {
        letsPodsWait && cluster.pods[pod].mayWaitForNode && podsThatCannotWait[cluster.pods[pod].id] == nil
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
            requests[pod, column] <= 0 || others.contains { offersResource(column, on: $0) }
        }
    }

    /// True if the node has this resource at all. A full storage pool counts too.
    private func offersResource(_ resource: Int, on node: Int) -> Bool {
        capacity[node, resource] > 0 || cluster.storageCapacity[cluster.nodes[node].name]?[resources[resource]] != nil
    }

    /// Whether the pod's workload has exactly one replica.
    func isSingleReplica(_ pod: Int) -> Bool {
        cluster.pods[pod].workload.flatMap { cluster.workloads[$0]?.replicas } == 1
    }
}
