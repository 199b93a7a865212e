import ClusterModel

/// Groups the workloads of one custom resource, such as a database's primary and replicas. Evenkeel limits their
/// disruption together.
enum OperatorManagedWorkloadGroups {
    /// The workloads of a group share a namespace, an owner, and a role such as their `app` label.
    private struct GroupKey: Hashable {
        var namespace: String
        var owner: OwnerReference
        var role: String
    }

    /// Groups the workloads that have the same custom resource and no PDB. Each group gets one disruption limit.
    static func groupWorkloads(in cluster: inout Cluster) {
        var groups: [GroupKey: Set<WorkloadID>] = [:]
        for row in cluster.templateRanges {
            let pod = cluster.pods[row.lowerBound]
            guard let id = pod.workload, let workload = cluster.workloads[id], let owner = workload.owner,
                !owner.isInstaller, let role = role(of: pod, in: workload),
                !pod.isExemptFromBudgets, cluster.budgets(of: pod).isEmpty
            else { continue }
            groups[GroupKey(namespace: id.namespace, owner: owner, role: role), default: []].insert(id)
        }
        for group in groups.values where group.count > 1 { addGroup(group, to: &cluster) }
    }

    /// Finds the owners whose workloads with data have separate PDBs. An operator that changes its PDBs during a drain limits
    /// its pods itself.
    static func dataSystems(in cluster: Cluster) -> [WorkloadID: [WorkloadID]] {
        var systems: [WorkloadID: [WorkloadID]] = [:]
        for indices in cluster.podsByDataOwner.values {
            let pods = indices.map { cluster.pods[$0] }.filter {
                $0.workload?.kind == "StatefulSet" || $0.workload?.kind == "Deployment" && !$0.claims.isEmpty
            }
            let members = Set(pods.compactMap(\.workload)).sorted()
            guard members.count > 1 else { continue }
            let budgets = Set(pods.map { cluster.budgets(of: $0) })
            guard budgets.count > 1, budgets.joined().allSatisfy({ $0.managingOperator == nil }) else { continue }
            for member in members { systems[member] = members }
        }
        return systems
    }

    /// Records that these workloads form one application. Merges groups that overlap, for example because of a shared
    /// Service.
    private static func addGroup(_ group: Set<WorkloadID>, to cluster: inout Cluster) {
        let all = group.union(group.flatMap { cluster.serviceGroups[$0] ?? [] }).sorted()
        for workload in all { cluster.serviceGroups[workload] = all }
    }

    /// Workloads are grouped by role. All StatefulSets share one role. The role of a single-replica Deployment is its
    /// app label.
    private static func role(of pod: Pod, in workload: Workload) -> String? {
        if workload.id.kind == "StatefulSet" { return "" }
        return workload.replicas == 1 ? pod.labels["app"] ?? pod.labels["app.kubernetes.io/name"] : nil
    }
}
