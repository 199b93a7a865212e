import ClusterModel

extension WatchedClusterCache {
    /// Returns how many pods may be evicted from a workload without a PDB. `count` must exclude the pods that are being
    /// evicted.
    ///
    /// Pods that were already unhealthy must not block the drain forever. So one eviction may still be allowed, unless
    /// health has dropped since the wave began.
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
