import ClusterModel
import PlanModel

/// Finds the pods that can be moved without an outage.
struct RebalanceCandidates {
    /// Whether each pod may be moved, by pod index.
    let isMovable: [Bool]

    init(_ cluster: Cluster, _ defaultBudget: CountOrPercent?) {
        let waivers = ActiveWaivers(policy: MaintenancePolicy(), moment: Instant(milliseconds: 0))
        let ledger = PDBOrDefaultBudgetTable(cluster: cluster, defaultBudget: defaultBudget, waivers: waivers)
        var healthy: [WorkloadID: Int] = [:]
        for pod in cluster.pods where pod.isHealthy {
            if let workload = pod.workload { healthy[workload, default: 0] += 1 }
        }
        let riskFinder = EvictionRiskFinder(cluster)
        let heldNodes = Set(cluster.nodes.filter { $0.externalMaintenance != nil }.map(\.name))
            .union(cluster.pods.filter { $0.maintenanceHold != nil }.compactMap(\.node))
        isMovable = cluster.pods.enumerated().map { index, pod in
            guard let id = pod.workload, let replicas = cluster.workloads[id]?.replicas, id.hasInterchangeablePods,
                healthy[id, default: 0] >= replicas, pod.isSafeToMove, riskFinder.risks(of: pod).isEmpty,
                cluster.dataLosses(onEvicting: pod).isEmpty,
                pod.node.map({ !heldNodes.contains($0) }) == true
            else { return false }
            if pod.isExemptFromBudgets, replicas == 1 { return true }
            var isAllowed = replicas > 1 && ledger.overlappingBudgets[index] == nil
            ledger.forEachLimit(of: index) { limit in
                if ledger.allowed[limit] < 1 || ledger.perNodeLimits.contains(limit) { isAllowed = false }
            }
            return isAllowed
        }
    }
}
