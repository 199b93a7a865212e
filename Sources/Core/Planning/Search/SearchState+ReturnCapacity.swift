import ClusterModel

/// Pods that wait for several nodes of a wave: the first node that is back may take any of them, not only its own.
extension SearchState {
    /// Whether every pod that waits finds room in the end, in any order in which the nodes come back.
    func keepsCapacityForReturns(of pods: [Int]) -> Bool {
        // A closure over `self` would copy the whole state for each pod.
        let (indexed, nodeOf, targetOf) = (self.indexed, self.nodeOfPod, self.target)
        let waiting = pods.filter { targetOf[$0] == nodeOf[$0] }
        let homes = Set(waiting.map { nodeOf[$0] })
        if homes.count < 2 { return true }
        return homes.allSatisfy { node in
            let competitors = indexed.pods(among: waiting, takenBackBy: node)
            return indexed.fitsWhenEmpty(node, competitors)
                || indexed.areInterchangeable(competitors, on: Set(competitors.map { nodeOf[$0] }))
        }
    }
}

extension IndexedCluster {
    /// Whether each of the pods may stand on all these nodes, and asks for the same: then nobody is left over.
    fileprivate func areInterchangeable(_ pods: [Int], on nodes: Set<Int>) -> Bool {
        pods.allSatisfy { pod in resources.indices.allSatisfy { requests[pod, $0] == requests[pods[0], $0] } }
            && nodes.allSatisfy { self.pods(among: pods, takenBackBy: $0).count == pods.count }
    }

    /// Asked for many pods and nodes, so the table of places answers for each node whose return changes nothing.
    fileprivate func pods(among pods: [Int], takenBackBy node: Int) -> [Int] {
        let isAsNow = isSchedulable[node] && !cluster.nodes[node].taints.contains(where: \.reflectsNodeState)
        if isAsNow { return pods.filter { nodeFilters.admits($0, on: node) } }
        return pods.filter { nodeFilters.admits($0, onReturnOf: cluster.nodes[node]) }
    }
}
