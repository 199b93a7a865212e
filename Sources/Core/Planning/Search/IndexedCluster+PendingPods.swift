import ClusterModel

/// Handles pods that were already Pending before the drain, for lack of capacity. Such a pod is ahead of the evicted
/// pods in the scheduler's queue. When a drained node is uncordoned, that pod gets the free capacity first. An evicted
/// pod may then be unable to return to the node, and stay Pending forever.
extension IndexedCluster {
    /// The Pending pods that the scheduler would put on the drained node before `pod`, once the node is back.
    ///
    /// Pods of the same workload as `pod` are left out. If one of them takes the place of `pod`, the workload still has
    /// the same number of running pods.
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
    /// The unscheduled pods that are Pending for lack of capacity: no schedulable node that meets their requirements
    /// has enough room.
    func podsPendingForCapacity(
        in cluster: Cluster,
        filters: SchedulerNodeFilters,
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
