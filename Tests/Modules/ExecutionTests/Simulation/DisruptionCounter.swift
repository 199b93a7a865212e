import ClusterModel

/// Watches the cluster independently of any run, and counts the nodes and pods that are out of service.
struct DisruptionCounter {
    private(set) var nodes: [String: Node] = [:]
    /// The workload of each healthy pod, indexed by pod UID. `counts` has the number per workload.
    private(set) var healthy: [String: WorkloadID] = [:]
    private var counts: [WorkloadID: Int] = [:]
    private let replicas: [WorkloadID: Int]
    /// The minimum number of healthy pods per workload, from its PDB or from the default budget.
    private var minHealthy: [WorkloadID: Int]
    /// The nodes that a run has cordoned. `maxOut` is the highest count so far.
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

    /// The workloads that have fewer healthy pods than their minimum.
    var workloadsBelowMinimum: [WorkloadID] { minHealthy.filter { counts[$0.key, default: 0] < $0.value }.map(\.key) }
}
