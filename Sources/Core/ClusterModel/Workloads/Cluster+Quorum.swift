/// Limits on evictions that apply even if the PDB allows more.
extension Cluster {
    /// How many healthy pods of the workload must remain during evictions. A majority must remain if the pods may form
    /// a quorum. One must remain if they serve an admission webhook that a drain needs.
    ///
    /// - Parameter pod: Any pod of the workload.
    package func podsToKeep(besides pod: Pod) -> Int {
        guard let workload = pod.workload, !groupLeaders.contains(defaultBudgetOwner(of: workload)) else { return 0 }
        if let members = quorumMemberCount(of: workload) { return members / 2 + 1 }
        return webhooks.contains { !$0.scope.isEmpty && $0.isServed(by: pod) } ? 1 : 0
    }

    /// Returns how many pods may be evicted at once. Starts from the number that the PDB allows, and lowers it so that
    /// `podsToKeep` healthy pods remain. Never lowers it below one.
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
