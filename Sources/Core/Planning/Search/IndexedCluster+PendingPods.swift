import ClusterModel
import PlanModel

/// Some pods are already Pending before the drain, because no node has room.
///
/// The scheduler places them first. They might fill an uncordoned node, and leave no room for the evicted pods.
extension IndexedCluster {
    /// The Pending pods that the scheduler would place on the uncordoned node before `pod`.
    ///
    /// Ignores pods of the same workload, because it does not matter which replica runs.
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
            guard initialNode[index] == nil, cluster.pods[index].waitsForScheduler else { return false }
            return !filters.nodes(for: index).contains { node in
                (0..<requests.width).allSatisfy { column in
                    requests[index, column] <= max(0, capacity[node, column] - load[node, column])
                }
            }
        }
    }
}
