/// Evenkeel applies its own disruption limit to workloads without a PDB. Sometimes several workloads form one
/// application, such as three StatefulSets with one pod each. With separate limits, all three pods could be evicted at
/// once. So such workloads share one limit.
extension Cluster {
    /// Returns the first workload of this workload's group, or the workload itself if it has no group. A group is a set
    /// of workloads that form one application.
    ///
    /// Evenkeel applies its own disruption limit to workloads without a PDB. A group shares one such limit, and the
    /// returned workload serves as the limit's key.
    package func defaultBudgetOwner(of workload: WorkloadID) -> WorkloadID {
        serviceGroups.isEmpty ? workload : serviceGroups[workload]?.first ?? workload
    }

    /// Evenkeel applies its own disruption limit to a workload without a PDB. Returns the name of that limit for
    /// messages. If several workloads share the limit, the name looks like `StatefulSet shop/keeper-0 and 2 others`.
    package func defaultBudgetName(of workload: WorkloadID) -> String {
        guard let members = serviceGroups[workload], let first = members.first else { return "\(workload)" }
        return "\(first) and \((members.count - 1).counted("other"))"
    }
}

extension Cluster {
    /// Counts the desired and the fully healthy pod groups of a LeaderWorkerSet. Nil for other workloads.
    ///
    /// Evicting one pod of a LeaderWorkerSet restarts the pod's whole group. So if there is no PDB, Evenkeel limits the
    /// number of unavailable groups, instead of pods.
    package func groups(ledBy leaders: WorkloadID) -> DisruptionBudgetPodCounts? {
        guard groupLeaders.contains(leaders) else { return nil }
        let members = Set(serviceGroups[leaders] ?? [])
        var healthyPods: [WorkloadID: Int] = [:]
        for index in podIndices(whereTemplate: { $0.workload.map(members.contains) ?? false })
        where pods[index].isHealthy {
            if let workload = pods[index].workload { healthyPods[workload, default: 0] += 1 }
        }
        return groups(ledBy: leaders, healthyPods)
    }

    /// Counts the desired and the fully healthy pod groups of a LeaderWorkerSet. `healthyPods` has the number of
    /// healthy pods of each workload. The workers of each group form a StatefulSet that is named after the group's
    /// leader pod.
    fileprivate func groups(ledBy leaders: WorkloadID, _ healthyPods: [WorkloadID: Int]) -> DisruptionBudgetPodCounts? {
        guard groupLeaders.contains(leaders), let wanted = workloads[leaders]?.replicas else { return nil }
        let whole = (0..<wanted).count { number in
            let leader = PodID(namespace: leaders.namespace, name: "\(leaders.name)-\(number)")
            let workers = WorkloadID(kind: leaders.kind, namespace: leader.namespace, name: leader.name)
            guard pod(leader)?.isHealthy == true, let size = workloads[workers]?.replicas else { return false }
            return healthyPods[workers, default: 0] >= size
        }
        return DisruptionBudgetPodCounts(desired: wanted, healthy: whole, nonTerminating: wanted)
    }
}

extension WatchedClusterCache {
    /// The replica counts for the disruption limit that Evenkeel applies to workloads without a PDB. If several
    /// workloads share the limit, their replicas are added up.
    package func defaultBudgetReplicas(of workload: WorkloadID) -> DisruptionBudgetPodCounts {
        if let groups = snapshot.groups(ledBy: snapshot.defaultBudgetOwner(of: workload), healthyPods) { return groups }
        if let members = snapshot.serviceGroups[workload] {
            return members.reduce(into: DisruptionBudgetPodCounts(desired: 0, healthy: 0)) { count, member in
                count.desired += expectedPods(of: member)
                count.healthy += healthyPods[member, default: 0]
                count.nonTerminating += stayingPods(of: member)
            }
        }
        return DisruptionBudgetPodCounts(
            desired: expectedPods(of: workload),
            healthy: healthyPods[workload, default: 0],
            nonTerminating: stayingPods(of: workload)
        )
    }
}
