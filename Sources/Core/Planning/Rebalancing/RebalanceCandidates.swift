import ClusterModel

/// Which pods can move without anybody noticing, as far as the cluster tells.
struct RebalanceCandidates {
    /// By pod.
    let pods: [Bool]

    init(_ cluster: Cluster, _ defaultBudget: CountOrPercent?) {
        let waivers = ActiveWaivers(policy: MaintenancePolicy(), moment: Instant(milliseconds: 0))
        let ledger = DisruptionBudgetLedger(cluster: cluster, defaultBudget: defaultBudget, waivers: waivers)
        var healthy: [WorkloadID: Int] = [:]
        for pod in cluster.pods where pod.isHealthy {
            if let workload = pod.workload { healthy[workload, default: 0] += 1 }
        }
        let caveats = EvictionRiskFinder(cluster)
        let heldNodes = Set(cluster.nodes.filter { $0.foreignWork != nil }.map(\.name))
            .union(cluster.pods.filter { $0.holding != nil }.compactMap(\.node))
        pods = cluster.pods.enumerated().map { index, pod in
            guard let id = pod.workload, let replicas = cluster.workloads[id]?.replicas, id.hasEqualPods,
                healthy[id, default: 0] >= replicas, Self.isOrdinary(pod), caveats.of(pod).isEmpty,
                pod.node.map({ !heldNodes.contains($0) }) == true
            else { return false }
            if pod.startsFirst, replicas == 1 { return true }
            var isAllowed = replicas > 1 && ledger.refusals[index] == nil
            ledger.forEachLimit(of: index) { limit in
                if ledger.allowed[limit] < 1 || ledger.nodewise.contains(limit) { isAllowed = false }
            }
            return isAllowed
        }
    }

    /// Nobody has said anything against it, and no other pod depends on this one.
    private static func isOrdinary(_ pod: Pod) -> Bool {
        pod.isHealthy && pod.phase == .running && pod.role == .moves && !pod.leads && pod.veto == nil
            && !pod.mountsVolumes && pod.hostFolder == nil && !pod.waitsForSuccessor
    }
}
