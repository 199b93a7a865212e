import ClusterModel

/// Checks that evicted pods that wait for their own node still find room on it. Pending pods from other drained nodes
/// might take that room first.
extension WaveSearchState {
    /// Whether every pod that stays Pending during the wave finds room in the end. This must be true for every order in
    /// which the drained nodes might return.
    func keepsCapacityForReturns(of pods: [Int]) -> Bool {
        // Read these values into local constants. A closure that captures `self` would copy the whole search state for
        // each pod.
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
    /// Whether the pods have equal requests, and each pod may run on each of these nodes. If so, the pods can swap
    /// nodes, and every pod finds room.
    fileprivate func areInterchangeable(_ pods: [Int], on nodes: Set<Int>) -> Bool {
        pods.allSatisfy { pod in resources.indices.allSatisfy { requests[pod, $0] == requests[pods[0], $0] } }
            && nodes.allSatisfy { self.pods(among: pods, takenBackBy: $0).count == pods.count }
    }

    /// Returns those of the `pods` that the node would accept after its maintenance.
    ///
    /// For speed, reuses the precomputed results of the scheduler's filters where possible. Those results stay valid if
    /// the node is schedulable now and has no temporary taints.
    fileprivate func pods(among pods: [Int], takenBackBy node: Int) -> [Int] {
        let isAsNow = isSchedulable[node] && !cluster.nodes[node].taints.contains(where: \.reflectsNodeState)
        if isAsNow { return pods.filter { nodeFilters.admits($0, on: node) } }
        return pods.filter { nodeFilters.admits($0, onReturnOf: cluster.nodes[node]) }
    }
}
