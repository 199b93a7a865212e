import ClusterModel

/// A pod that is Pending for lack of capacity is ahead in the scheduler's queue. It takes a drained node as soon as that is
/// uncordoned, so an evicted pod that waits for this node could stay Pending for good.
extension IndexedCluster {
    /// The Pending pods that the scheduler would put on the empty node before `pod`.
    ///
    /// Pods of the same workload do not count: the workload has as many running pods in both cases.
    func pendingPods(aheadOf pod: Int, on node: Int) -> [Int] {
        if podsPendingForCapacity.isEmpty { return [] }
        let evicted = cluster.pods[pod]
        return podsPendingForCapacity.filter { index in
            let pending = cluster.pods[index]
            return pending.priority >= evicted.priority
                && (pending.workload == nil || pending.workload != evicted.workload)
                && fitsWhenEmpty(node, index)
                && nodeFilters.admits(index, onReturnOf: cluster.nodes[node], isUncordoned: true)
        }
    }
}

extension InitialPodPlacement {
    /// Pods without a node that fit on none of the open nodes which they may use.
    func podsPendingForCapacity(
        in cluster: Cluster,
        filters: NodeFilters,
        requests: ResourceAmountMatrix,
        capacity: ResourceAmountMatrix
    ) -> [Int] {
        initialNode.indices.filter { index in
            guard initialNode[index] == nil else { return false }
            let pod = cluster.pods[index]
            guard pod.node == nil, !pod.isFinished, !pod.terminating else { return false }
            return !filters.nodes(for: index).contains { node in
                (0..<requests.width).allSatisfy { column in
                    requests[index, column] <= max(0, capacity[node, column] - load[node, column])
                }
            }
        }
    }
}
