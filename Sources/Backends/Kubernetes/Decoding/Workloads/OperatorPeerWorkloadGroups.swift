import ClusterModel

/// Finds workloads that an operator keeps for one object of its own, as the leaders and followers of a database, or the monitors of
/// Ceph. They serve together, and no Service need select all of them.
enum OperatorPeerWorkloadGroups {
    /// Who has which work done by them.
    private struct GroupKey: Hashable {
        var namespace: String
        var owner: OwnerReference
        var role: String
    }

    /// Joins those that the default budget counts.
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

    /// Some have partners behind a Service already.
    private static func join(_ group: Set<WorkloadID>, in cluster: inout Cluster) {
        let all = group.union(group.flatMap { cluster.serviceGroups[$0] ?? [] }).sorted()
        for workload in all { cluster.serviceGroups[workload] = all }
    }

    /// All StatefulSets of one object keep its data. Its Deployments do different things, unless their pods bear the same name.
    private static func role(of pod: Pod, in workload: Workload) -> String? {
        if workload.id.kind == "StatefulSet" { return "" }
        return workload.replicas == 1 ? pod.labels["app"] ?? pod.labels["app.kubernetes.io/name"] : nil
    }

    /// They own all that people install with them.
    private static let deployers: Set<String> = [
        "App", "Application", "HelmRelease", "Kustomization", "Pod", "ResourceTracker",
    ]
}
