/// Evenkeel applies a default disruption limit to workloads without a PDB. Workloads that together form one service
/// share a single limit. With one limit each, all could be down at once: for example three StatefulSets with one pod
/// each.
extension Cluster {
    /// Returns the workload that identifies a shared disruption limit. Evenkeel applies its own limit to workloads
    /// without a PDB, and workloads that form one service share one limit. The first of these workloads identifies the
    /// limit. A workload that shares no limit is returned itself.
    package func defaultBudgetOwner(of workload: WorkloadID) -> WorkloadID {
        serviceGroups.isEmpty ? workload : serviceGroups[workload]?.first ?? workload
    }

    /// The display name of the disruption limit that Evenkeel applies to the workload if it has no PDB. Several
    /// workloads may share the limit, as in `StatefulSet shop/keeper-0 and 2 others`.
    package func defaultBudgetName(of workload: WorkloadID) -> String {
        guard let members = serviceGroups[workload], let first = members.first else { return "\(workload)" }
        return "\(first) and \((members.count - 1).counted("other"))"
    }
}

extension Cluster {
    /// Counts the desired and the fully healthy pod groups of a LeaderWorkerSet. Nil for other workloads.
    ///
    /// Evenkeel's disruption limit for workloads without a PDB counts these groups instead of pods, because evicting
    /// one pod restarts its whole group.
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
