import ClusterModel

extension WatchedClusterCache {
    /// Returns how many pods may be evicted under the disruption limit that Evenkeel applies to workloads without a
    /// PDB.
    ///
    /// Pods that were already unhealthy before the wave could use up this limit, and block the drain forever. So in
    /// that case one eviction may still be allowed. This exception does not apply while a pod that the run has evicted
    /// is still missing.
    ///
    /// - Parameters:
    ///   - count: the pod counts of the workload, without the pods that are being evicted.
    ///   - before: the number of healthy pods when the wave began.
    func allowed(
        _ count: DisruptionBudgetPodCounts,
        of workload: WorkloadID,
        byDefault share: CountOrPercent,
        before: Int
    ) -> Int {
        let isAlone = workload.hasInterchangeablePods && snapshot.serviceGroups[workload] == nil
        return count.allowed(byDefault: share, leavesBroken: isAlone && count.healthy >= before)
    }
}
