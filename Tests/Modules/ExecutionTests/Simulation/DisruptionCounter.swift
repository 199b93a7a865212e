import ClusterModel

/// Somebody who follows the cluster and knows nothing of runs: counts for itself what they take out of service.
struct DisruptionCounter {
    private(set) var nodes: [String: Node] = [:]
    /// The workloads of healthy pods, by UID, and how many each has.
    private(set) var healthy: [String: WorkloadID] = [:]
    private var counts: [WorkloadID: Int] = [:]
    private let replicas: [WorkloadID: Int]
    /// How many healthy pods the budget, or the policy's, leaves each workload.
    private var minHealthy: [WorkloadID: Int]
    /// Nodes that a run has cordoned, and the most that were so at the same time.
    private(set) var out: Set<String> = []
    private(set) var maxOut = 0

    init(_ cluster: Cluster) {
        replicas = cluster.workloads.compactMapValues(\.replicas)
        minHealthy = replicas.mapValues { $0 - 1 }
        for node in cluster.nodes { apply(.node(node)) }
        for pod in cluster.pods { apply(.pod(pod)) }
    }

    mutating func apply(_ change: ClusterChange) {
        switch change {
        case .node(let node):
            nodes[node.name] = node
            if node.cordonOwner == nil { out.remove(node.name) } else { out.insert(node.name) }
            maxOut = max(maxOut, out.count)
        case .nodeGone(let name):
            nodes[name] = nil
            out.remove(name)
        case .pod(let pod): count(pod.uid, pod.isHealthy ? pod.workload : nil)
        case .podGone(_, let uid): count(uid, nil)
        case .budget(let budget):
            let id = WorkloadID(kind: "Deployment", namespace: budget.id.namespace, name: budget.id.name)
            minHealthy[id] = replicas[id].map { budget.rule.desiredHealthy(of: $0) }
        default: break
        }
    }

    private mutating func count(_ uid: String, _ workload: WorkloadID?) {
        if let before = healthy[uid] { counts[before, default: 0] -= 1 }
        if let workload { counts[workload, default: 0] += 1 }
        healthy[uid] = workload
    }

    /// Workloads with fewer healthy pods than they may have.
    var workloadsBelowMinimum: [WorkloadID] { minHealthy.filter { counts[$0.key, default: 0] < $0.value }.map(\.key) }
}
