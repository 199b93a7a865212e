import ClusterModel

/// Groups the StatefulSets that belong to one LeaderWorkerSet.
///
/// A LeaderWorkerSet has one StatefulSet for all leader pods, which is named like the LeaderWorkerSet. Each leader's
/// workers are in a further StatefulSet, which is named like the leader pod.
enum LeaderWorkerSets {
    /// The label on all pods of a LeaderWorkerSet. Its value is the set's name.
    static let label = "leaderworkerset.sigs.k8s.io/name"

    /// Groups the StatefulSets of each LeaderWorkerSet, so that they share one disruption limit. Skips sets with only
    /// one leader.
    ///
    /// A worker StatefulSet does not exist while its pods restart. So its name is computed, not looked up.
    static func groupWorkloads(in cluster: inout Cluster) {
        for leaders in leaders(in: cluster) {
            guard let groups = cluster.workloads[leaders]?.replicas, groups > 1 else { continue }
            let workers = (0..<groups).map { number in
                WorkloadID(kind: leaders.kind, namespace: leaders.namespace, name: "\(leaders.name)-\(number)")
            }
            let members = [leaders] + workers.sorted()
            for member in members { cluster.serviceGroups[member] = members }
            cluster.leaderStatefulSets.insert(leaders)
        }
    }

    /// The leader StatefulSets of the LeaderWorkerSets that have worker pods.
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
