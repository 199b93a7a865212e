import ClusterModel

/// Groups the workloads that a Kubernetes operator runs for one custom resource, such as a database's primary and
/// replicas, or Ceph's monitors.
///
/// Evenkeel limits the disruption of these workloads together, as one application, even if no Service selects all of
/// them.
enum OperatorManagedWorkloadGroups {
    /// Identifies a group of workloads that a Kubernetes operator runs together. The workloads share a namespace, an
    /// owning custom resource, and a role such as their `app` label.
    private struct GroupKey: Hashable {
        var namespace: String
        var owner: OwnerReference
        var role: String
    }

    /// Groups the workloads that belong to the same custom resource and have no PDB. Records each group in `cluster`.
    /// Evenkeel applies its own disruption limit to workloads without a PDB. The workloads of a group share one such
    /// limit.
    static func join(in cluster: inout Cluster) {
        var groups: [GroupKey: Set<WorkloadID>] = [:]
        for row in cluster.templateRanges {
            let pod = cluster.pods[row.lowerBound]
            guard let id = pod.workload, let workload = cluster.workloads[id], let owner = workload.owner,
                !deployers.contains(owner.kind), let role = role(of: pod, in: workload),
                !pod.startsFirst, cluster.budgets(of: pod).isEmpty
            else { continue }
            groups[GroupKey(namespace: id.namespace, owner: owner, role: role), default: []].insert(id)
        }
        for group in groups.values where group.count > 1 { join(group, in: &cluster) }
    }

    /// Records in `cluster` that these workloads form one application, whose disruption Evenkeel limits together. A
    /// workload may already be in another such group, because of a shared Service. The two groups are then merged.
    private static func join(_ group: Set<WorkloadID>, in cluster: inout Cluster) {
        let all = group.union(group.flatMap { cluster.serviceGroups[$0] ?? [] }).sorted()
        for workload in all { cluster.serviceGroups[workload] = all }
    }

    /// Returns the role of a workload within the custom resource that owns it. Workloads with the same owner and role
    /// are treated as one application. All StatefulSets get the same role. The role of a single-replica Deployment is
    /// the value of its app label.
    private static func role(of pod: Pod, in workload: Workload) -> String? {
        if workload.id.kind == "StatefulSet" { return "" }
        return workload.replicas == 1 ? pod.labels["app"] ?? pod.labels["app.kubernetes.io/name"] : nil
    }

    /// The owner kinds that install unrelated workloads, such as HelmRelease. Workloads that share such an owner are
    /// not treated as one application.
    private static let deployers: Set<String> = [
        "App", "Application", "HelmRelease", "Kustomization", "Pod", "ResourceTracker",
    ]
}
