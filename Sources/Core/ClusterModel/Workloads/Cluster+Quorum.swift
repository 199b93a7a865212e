/// Pods that must not all leave at once, whatever their budget says.
extension Cluster {
    /// How many healthy pods of the workload have to stay beside those that leave: a majority of members that may vote, as those of
    /// a StatefulSet may, and one of those that answer a webhook without which the API refuses requests.
    ///
    /// - Parameter pod: any pod of the workload.
    package func podsToKeep(besides pod: Pod) -> Int {
        guard let workload = pod.workload, !groupLeaders.contains(defaultBudgetOwner(of: workload)) else { return 0 }
        if let members = quorumMemberCount(of: workload) { return members / 2 + 1 }
        return webhooks.contains { !$0.scope.isEmpty && $0.isServed(by: pod) } ? 1 : 0
    }

    /// How many pods may leave at once where a budget would allow so many; one may always go if the budget says so.
    package func maxConcurrentEvictions(_ allowed: Int, of healthy: Int, like pod: Pod) -> Int {
        allowed < 2 ? allowed : min(allowed, max(1, healthy - podsToKeep(besides: pod)))
    }

    /// How many members the workload has if they may need a majority of them, as those may that have names of their own.
    package func quorumMemberCount(of workload: WorkloadID) -> Int? {
        guard workload.mayKeepReplicas, !workload.hasInterchangeablePods, workload.kind != WorkloadID.serviceKind,
            let members = workloads[workload]?.replicas, members > 2
        else { return nil }
        return members
    }
}
