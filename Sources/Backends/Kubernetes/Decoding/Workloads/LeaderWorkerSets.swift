import ClusterModel

/// A LeaderWorkerSet keeps the leaders of its groups in a StatefulSet of its own name, and the workers of each group in one that
/// has the name of their leader.
enum LeaderWorkerSets {
    /// On all of its pods: its name.
    static let label = "leaderworkerset.sigs.k8s.io/name"

    /// Joins the StatefulSets of each one that has several groups.
    ///
    /// The names follow from the number of groups: while a group restarts, it has no StatefulSet.
    static func join(in cluster: inout Cluster) {
        for leaders in leaders(in: cluster) {
            guard let groups = cluster.workloads[leaders]?.replicas, groups > 1 else { continue }
            let workers = (0..<groups).map { number in
                WorkloadID(kind: leaders.kind, namespace: leaders.namespace, name: "\(leaders.name)-\(number)")
            }
            let members = [leaders] + workers.sorted()
            for member in members { cluster.serviceGroups[member] = members }
            cluster.groupLeaders.insert(leaders)
        }
    }

    /// The leaders of those that have workers.
    private static func leaders(in cluster: Cluster) -> Set<WorkloadID> {
        var leaders: Set<WorkloadID> = []
        for row in cluster.templateRanges {
            let pod = cluster.pods[row.lowerBound]
            guard let workload = pod.workload, workload.kind == "StatefulSet", let name = pod.labels[label],
                name != workload.name
            else { continue }
            leaders.insert(WorkloadID(kind: workload.kind, namespace: workload.namespace, name: name))
        }
        return leaders
    }
}
