/// Limits on evictions that apply even if the PDB allows more.
extension Cluster {
    /// Returns how many pods of the workload must stay healthy during evictions, even if its PDB requires fewer. If the
    /// workload may need a quorum, a majority must stay healthy. If the workload serves an admission webhook that
    /// affects drains, one pod must stay healthy.
    ///
    /// - Parameter pod: Any pod of the workload.
    package func podsToKeep(besides pod: Pod) -> Int {
        guard let workload = pod.workload, !groupLeaders.contains(defaultBudgetOwner(of: workload)) else { return 0 }
        if let members = quorumMemberCount(of: workload) { return members / 2 + 1 }
        return webhooks.contains { !$0.scope.isEmpty && $0.isServed(by: pod) } ? 1 : 0
    }

    /// Returns how many pods of a workload may be evicted at once. The parameter `allowed` is the number of evictions
    /// that the PDB allows. The result is lower if more pods must stay healthy, for example for a quorum (see
    /// `podsToKeep`). But if the PDB allows any eviction, the result is at least one.
    package func maxConcurrentEvictions(_ allowed: Int, of healthy: Int, like pod: Pod) -> Int {
        allowed < 2 ? allowed : min(allowed, max(1, healthy - podsToKeep(besides: pod)))
    }

    /// The replica count of a workload that may need a quorum, such as a StatefulSet with three or more pods. Nil
    /// otherwise.
    package func quorumMemberCount(of workload: WorkloadID) -> Int? {
        guard workload.mayKeepReplicas, !workload.hasInterchangeablePods, workload.kind != WorkloadID.serviceKind,
            let members = workloads[workload]?.replicas, members > 2
        else { return nil }
        return members
    }
}
