/// Replicas that cannot spare another healthy pod, because some of them are unhealthy already.
package struct DegradedReplicas: Hashable, Sendable {
    /// The workload, or the PDB of members that are each a workload of their own.
    package var name: String
    package var healthy: Int
    package var members: Int
    /// True if an eviction leaves no majority. Otherwise it takes the last healthy pod.
    package var hasQuorum: Bool
}

extension Cluster {
    /// By workload: the degraded replicas that its pods belong to.
    package var degradedReplicas: [WorkloadID: DegradedReplicas] {
        var healthy: [WorkloadID: (count: Int, example: Int)] = [:]
        var brokenSinglePods: [Pod] = []
        for row in templateRanges where pods[row.lowerBound].mayBeReplica {
            guard let id = pods[row.lowerBound].workload else { continue }
            let count = row.count { pods[$0].isHealthy }
            if count > 0 {
                healthy[id, default: (0, row.lowerBound)].count += count
            } else if workloads[id]?.replicas == 1 {
                brokenSinglePods.append(pods[row.lowerBound])
            }
        }
        var found: [WorkloadID: DegradedReplicas] = [:]
        for (id, (count, example)) in healthy {
            guard let members = workloads[id]?.replicas, count < members,
                count <= minHealthyPods(inWorkloadOf: pods[example])
            else { continue }
            let hasQuorum = quorumMemberCount(of: id) != nil
            found[id] = DegradedReplicas(name: "\(id)", healthy: count, members: members, hasQuorum: hasQuorum)
        }
        for budget in Set(brokenSinglePods.flatMap(budgets(of:))) {
            let selected = podIndices(in: budget.id.namespace).filter {
                !pods[$0].isFinished && budget.selects(pods[$0])
            }
            let members = Set(selected.compactMap { pods[$0].workload })
            let count = members.count { healthy[$0] != nil }
            guard formQuorum(members, under: budget), count <= members.count / 2 + 1 else { continue }
            let group = DegradedReplicas(name: "\(budget.id)", healthy: count, members: members.count, hasQuorum: true)
            for id in members { found[id] = group }
        }
        return found
    }
}
