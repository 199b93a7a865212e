import ClusterModel
import PlanModel

/// Some evicted pods stay Pending until their own node is back. Pending pods from other drained nodes might fill that
/// node first. This extension checks that enough room is left.
extension WaveSearchState {
    /// True if all Pending pods of the wave find room when the drained nodes come back. The nodes might come back in
    /// any order.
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

    /// Returns the `pods` that could run on the node after its maintenance.
    ///
    /// A schedulable node without temporary taints will accept the same pods as now. For such a node, the cached filter
    /// results save time.
    fileprivate func pods(among pods: [Int], takenBackBy node: Int) -> [Int] {
        let isAsNow = isSchedulable[node] && !cluster.nodes[node].taints.contains(where: \.reflectsNodeState)
        if isAsNow { return pods.filter { nodeFilters.admits($0, on: node) } }
        return pods.filter { nodeFilters.admits($0, onReturnOf: cluster.nodes[node]) }
    }
}
