import ClusterModel

extension WatchedClusterCache {
    /// Returns how many pods may be evicted from a workload without a PDB. `count` must exclude pods that are being
    /// evicted.
    ///
    /// A pod that was already unhealthy must not block the drain forever. So one eviction may be allowed anyway. This
    /// requires as many healthy pods as at the start of the wave.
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
