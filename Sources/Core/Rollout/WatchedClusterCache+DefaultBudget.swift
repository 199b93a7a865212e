import ClusterModel

extension WatchedClusterCache {
    /// Returns how many pods of a workload without a PDB may be evicted under Evenkeel's default disruption limit.
    ///
    /// Some pods may have been unhealthy already before the wave. They could use up the limit, and block the drain
    /// forever. In that case, one eviction may still be allowed. The workload must then have as many healthy pods as
    /// when the wave began.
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
