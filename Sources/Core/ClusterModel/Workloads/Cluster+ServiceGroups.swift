/// Workloads that serve together are one to the policy's default budget: else each could lose a pod, and so all of them would be
/// down at once.
extension Cluster {
    /// In whose name the default budget counts the pods of a workload.
    package func defaultBudgetOwner(of workload: WorkloadID) -> WorkloadID {
        serviceGroups.isEmpty ? workload : serviceGroups[workload]?.first ?? workload
    }

    /// What the default budget counts there, for people: `StatefulSet shop/keeper-0 and 2 others`.
    package func defaultBudgetName(of workload: WorkloadID) -> String {
        guard let members = serviceGroups[workload], let first = members.first else { return "\(workload)" }
        return "\(first) and \((members.count - 1).counted("other"))"
    }
}

extension Cluster {
    /// The groups of a LeaderWorkerSet, and how many of them are whole; nil for other workloads.
    ///
    /// The default budget counts groups there: when one pod is evicted, its whole group restarts.
    package func groups(ledBy leaders: WorkloadID) -> ReplicaCount? {
        guard groupLeaders.contains(leaders) else { return nil }
        let members = Set(serviceGroups[leaders] ?? [])
        var healthyPods: [WorkloadID: Int] = [:]
        for index in podIndices(whereTemplate: { $0.workload.map(members.contains) ?? false })
        where pods[index].isHealthy {
            if let workload = pods[index].workload { healthyPods[workload, default: 0] += 1 }
        }
        return groups(ledBy: leaders, healthyPods)
    }

    /// The workers of a group have a StatefulSet with the name of its leader.
    fileprivate func groups(ledBy leaders: WorkloadID, _ healthyPods: [WorkloadID: Int]) -> ReplicaCount? {
        guard groupLeaders.contains(leaders), let wanted = workloads[leaders]?.replicas else { return nil }
        let whole = (0..<wanted).count { number in
            let leader = PodID(namespace: leaders.namespace, name: "\(leaders.name)-\(number)")
            let workers = WorkloadID(kind: leaders.kind, namespace: leader.namespace, name: leader.name)
            guard pod(leader)?.isHealthy == true, let size = workloads[workers]?.replicas else { return false }
            return healthyPods[workers, default: 0] >= size
        }
        return ReplicaCount(desired: wanted, healthy: whole, nonTerminating: wanted)
    }
}

extension LiveCluster {
    /// The pods that the default budget counts together with this workload's, or the groups of them.
    package func defaultBudgetReplicas(of workload: WorkloadID) -> ReplicaCount {
        if let groups = snapshot.groups(ledBy: snapshot.defaultBudgetOwner(of: workload), healthyPods) { return groups }
        if let members = snapshot.serviceGroups[workload] {
            return members.reduce(into: ReplicaCount(desired: 0, healthy: 0)) { count, member in
                count.desired += expectedPods(of: member)
                count.healthy += healthyPods[member, default: 0]
                count.nonTerminating += stayingPods(of: member)
            }
        }
        return ReplicaCount(
            desired: expectedPods(of: workload),
            healthy: healthyPods[workload, default: 0],
            nonTerminating: stayingPods(of: workload)
        )
    }
}
