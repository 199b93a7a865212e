/// Groups the workloads of one application. If they have no PDB, Evenkeel gives the whole group one disruption limit.
/// With separate limits, three single-pod StatefulSets could all be down at once.
extension Cluster {
    /// Returns the workload that represents this workload's application. Without a PDB, all workloads of an application
    /// share one disruption limit.
    package func defaultBudgetOwner(of workload: WorkloadID) -> WorkloadID {
        serviceGroups.isEmpty ? workload : serviceGroups[workload]?.first ?? workload
    }

    /// The display name of Evenkeel's disruption limit for a workload without a PDB, such as `StatefulSet shop/keeper-0
    /// and 2 others`.
    package func defaultBudgetName(of workload: WorkloadID) -> String {
        serviceGroups[workload].map(Self.name(ofGroup:)) ?? "\(workload)"
    }

    /// Each of the `dataSystems` once.
    package var sortedDataSystems: [[WorkloadID]] { Set(dataSystems.values).sorted { $0[0] < $1[0] } }

    package static func name(ofGroup members: [WorkloadID]) -> String {
        "\(members[0]) and \((members.count - 1).counted("other"))"
    }
}

extension Cluster {
    /// Counts the desired and the healthy pod groups of a LeaderWorkerSet. Nil for other workloads.
    ///
    /// Groups are counted instead of pods, because evicting one pod restarts its whole group.
    package func podGroupCounts(ledBy leaders: WorkloadID) -> DisruptionBudgetPodCounts? {
        guard leaderStatefulSets.contains(leaders) else { return nil }
        let members = Set(serviceGroups[leaders] ?? [])
        var healthyPods: [WorkloadID: Int] = [:]
        for index in podIndices(whereTemplate: { $0.workload.map(members.contains) ?? false })
        where pods[index].isHealthy {
            if let workload = pods[index].workload { healthyPods[workload, default: 0] += 1 }
        }
        return podGroupCounts(ledBy: leaders, healthyPods: healthyPods)
    }

    /// Counts the desired and the healthy pod groups of a LeaderWorkerSet. Each group's workers are a StatefulSet that
    /// is named after the leader pod.
    fileprivate func podGroupCounts(
        ledBy leaders: WorkloadID,
        healthyPods: [WorkloadID: Int]
    ) -> DisruptionBudgetPodCounts? {
        guard leaderStatefulSets.contains(leaders), let wanted = workloads[leaders]?.replicas else { return nil }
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
        if let groups = snapshot.podGroupCounts(
            ledBy: snapshot.defaultBudgetOwner(of: workload),
            healthyPods: healthyPods
        ) {
            return groups
        }
        if let members = snapshot.serviceGroups[workload] {
            return members.reduce(into: DisruptionBudgetPodCounts(desired: 0, healthy: 0)) { count, member in
                count.desired += expectedPods(of: member)
                count.healthy += healthyPods[member, default: 0]
                count.nonTerminating += nonTerminatingPods(of: member)
            }
        }
        return DisruptionBudgetPodCounts(
            desired: expectedPods(of: workload),
            healthy: healthyPods[workload, default: 0],
            nonTerminating: nonTerminatingPods(of: workload)
        )
    }
}
