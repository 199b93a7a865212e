import ClusterModel

/// Groups the workloads that a Kubernetes operator runs for one custom resource, such as a database's primary and
/// replicas, or Ceph's monitors.
///
/// Evenkeel limits the disruption of these workloads together, as one application, even if no Service selects all of
/// them.
enum OperatorWorkloadGroups {
    /// Identifies a group by namespace, owner and role.
    private struct GroupKey: Hashable {
        var namespace: String
        var owner: OwnerReference
        var role: String
    }

    /// Adds the groups of workloads that belong to one custom resource to the cluster. Only workloads without a PDB are
    /// grouped. The groups serve the disruption limit that Evenkeel applies where there is no PDB.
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

    /// Adds a group of workloads to the cluster. If a member is already in a group of workloads behind one Service, the
    /// two groups are merged.
    private static func join(_ group: Set<WorkloadID>, in cluster: inout Cluster) {
        let all = group.union(group.flatMap { cluster.serviceGroups[$0] ?? [] }).sorted()
        for workload in all { cluster.serviceGroups[workload] = all }
    }

    /// Workloads of one owner are grouped if this function returns the same value for them. All StatefulSets get the
    /// same value. A single-replica Deployment gets the value of its app label.
    private static func role(of pod: Pod, in workload: Workload) -> String? {
        if workload.id.kind == "StatefulSet" { return "" }
        return workload.replicas == 1 ? pod.labels["app"] ?? pod.labels["app.kubernetes.io/name"] : nil
    }

    /// Owners that install unrelated workloads, such as a HelmRelease. Their workloads do not form a group.
    private static let deployers: Set<String> = [
        "App", "Application", "HelmRelease", "Kustomization", "Pod", "ResourceTracker",
    ]
}
