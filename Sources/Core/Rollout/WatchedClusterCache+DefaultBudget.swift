import ClusterModel

extension WatchedClusterCache {
    /// Returns how many pods of a workload without a PDB may be evicted. `count` must exclude the pods that are being
    /// evicted.
    ///
    /// Pods that were unhealthy before the wave could block the drain forever. So one eviction may be allowed while the
    /// workload is as healthy as at the wave's start.
    func allowedEvictions(
        _ count: DisruptionBudgetPodCounts,
        of workload: WorkloadID,
        defaultLimit share: CountOrPercent,
        healthyAtWaveStart: Int
    ) -> Int {
        let isAlone = workload.hasInterchangeablePods && snapshot.serviceGroups[workload] == nil
        return count.allowedWithoutPDB(limit: share, toleratesUnhealthy: isAlone && count.healthy >= healthyAtWaveStart)
    }
}
