import ClusterModel

/// Groups the StatefulSets that belong to one LeaderWorkerSet.
///
/// A LeaderWorkerSet has one StatefulSet for all leader pods, which is named like the LeaderWorkerSet. Each leader's
/// workers are in a further StatefulSet, which is named like the leader pod.
enum LeaderWorkerSets {
    /// The label on all pods of a LeaderWorkerSet. Its value is the set's name.
    static let label = "leaderworkerset.sigs.k8s.io/name"

    /// Records that the StatefulSets of a LeaderWorkerSet form one application, so that Evenkeel limits their
    /// disruption together. Applies only if the LeaderWorkerSet has several groups. A group is one leader pod with its
    /// workers.
    ///
    /// While a group restarts, its worker StatefulSet does not exist in the cluster. So Evenkeel computes the names of
    /// the worker StatefulSets from the number of groups.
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
