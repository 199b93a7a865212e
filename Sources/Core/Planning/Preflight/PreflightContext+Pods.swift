import ClusterModel
import PlanModel

extension PreflightContext {
    /// Returns, for each workload, the first evicted pod for which `matches` is true. `nodes` must be in drain order.
    func firstEvictedPods(on nodes: [Int], where matches: (_ pod: Int, _ node: Int) -> Bool) -> [WorkloadID: Int] {
        var first: [WorkloadID: Int] = [:]
        for node in nodes {
            for pod in indexed.evictablePods[node] where matches(pod, node) {
                guard let id = indexed.pod(pod).workload, first[id] == nil else { continue }
                first[id] = pod
            }
        }
        return first
    }

    /// Counts the healthy pods of each workload. This reads every pod of the cluster.
    func countHealthyPods() -> [WorkloadID: Int] {
        var counts: [WorkloadID: Int] = [:]
        let pods = cluster.pods
        for row in cluster.templateRanges {
            let healthy = row.count { pods[$0].isHealthy }
            if healthy > 0, let id = pods[row.lowerBound].workload { counts[id, default: 0] += healthy }
        }
        return counts
    }

    /// Groups the unfinished batch pods that work together, such as the pods of one distributed training job.
    func batchPodsByGroup() -> [WorkloadID: [Int]] {
        var groups: [WorkloadID: [Int]] = [:]
        for pod in cluster.podIndices(whereTemplate: { $0.drainBehavior == .interrupted })
        where !cluster.pods[pod].isFinished {
            if let group = cluster.workGroup(of: cluster.pods[pod]) { groups[group, default: []].append(pod) }
        }
        return groups
    }

    /// Finds single-pod workloads that act as replicas of each other, such as database instances. Their shared PDB
    /// always keeps at least one of them running.
    func replicatedMembers(among singlePods: [WorkloadID: Int]) -> Set<WorkloadID> {
        if singlePods.isEmpty { return [] }
        var groups: [Int: [MultiWorkloadApplicationID: Int]] = [:]
        for pod in cluster.pods.indices where indexed.flags[pod].contains(.singleReplica) {
            ledger.forEachLimit(of: pod) { limit in
                let budget = ledger.limits[limit].budget.flatMap(cluster.budget)
                guard keepsOneMember(limit),
                    let group = MultiWorkloadApplicationID(cluster.pods[pod], under: budget, in: cluster)
                else { return }
                groups[limit, default: [:]][group, default: 0] += 1
            }
        }
        return Set(
            singlePods.filter { _, pod in
                var isMember = false
                ledger.forEachLimit(of: pod) { limit in
                    // All workloads under the PDB must belong to one application. Otherwise the PDB might just cover
                    // unrelated pods in the namespace.
                    let groupSizes = groups[limit, default: [:]]
                    if groupSizes.count == 1, groupSizes.values.first == ledger.limits[limit].podCountByWorkload.count {
                        isMember = true
                    }
                }
                return isMember
            }.keys
        )
    }

    /// True if this disruption limit, such as a PDB, covers several workloads and never lets all their healthy pods go
    /// down.
    private func keepsOneMember(_ limit: Int) -> Bool {
        ledger.limits[limit].podCountByWorkload.count > 1 && ledger.limits[limit].healthy > ledger.allowed[limit]
    }
}

/// Identifies a replicated system that consists of several single-pod workloads, such as the instances of a database.
/// All workloads of one system have the same key.
private struct MultiWorkloadApplicationID: Hashable {
    private var kind: String
    private var manager: OwnerReference?
    /// Single-pod workloads behind one Service form a group. This is the first workload of the pod's group. Nil if the
    /// pod has no group.
    private var serviceGroup: WorkloadID?
    private var names: [String?]

    private static let nameLabels = ["app", "k8s-app", "app.kubernetes.io/name", "app.kubernetes.io/component"]

    /// Creates the key for a pod. Its PDB or its workload must have an owner, or the workload must be in
    /// `Cluster.serviceGroups`. Otherwise returns nil.
    init?(_ pod: Pod, under budget: DisruptionBudget?, in cluster: Cluster) {
        guard let id = pod.workload else { return nil }
        kind = id.kind
        // Some operators give each member an owner of its own, and only the PDB belongs to the whole system.
        manager = budget?.owner.flatMap { $0.isInstaller ? nil : $0 } ?? cluster.workloads[id]?.owner
        serviceGroup = cluster.serviceGroups[id]?.first
        names = Self.nameLabels.map { pod.labels[$0] }
        if manager == nil, serviceGroup == nil { return nil }
    }
}
