import ClusterModel

extension LiveCluster {
    /// How many of these pods the default budget lets go, a healthy one beside broken ones too, unless the run has moved one that is
    /// missing yet.
    ///
    /// - Parameters:
    ///   - count: of the workload, without pods that are about to leave.
    ///   - before: how many were healthy when the wave began.
    func allowed(
        _ count: ReplicaCount,
        of workload: WorkloadID,
        byDefault share: CountOrPercent,
        before: Int
    ) -> Int {
        let isAlone = workload.hasInterchangeablePods && snapshot.serviceGroups[workload] == nil
        return count.allowed(byDefault: share, leavesBroken: isAlone && count.healthy >= before)
    }
}
