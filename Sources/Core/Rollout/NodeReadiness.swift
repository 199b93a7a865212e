package import ClusterModel

/// What a node had ready before it left service. It is back once all of that is ready again: a node without its network
/// agent is Ready too, and the pods that come to it hang.
package struct NodeReadiness: Hashable, Sendable, Codable {
    /// DaemonSets whose pod on the node was Ready.
    package var agents: [WorkloadID]
    /// Pods that the kubelet runs from files, the node's API server and member of etcd among them.
    package var staticPods: [PodID]
    /// Extended resources, as `nvidia.com/gpu`.
    package var devices: [String: Int64]
    /// Drivers of volumes that had registered.
    package var drivers: [String]

    package init(
        agents: [WorkloadID] = [],
        staticPods: [PodID] = [],
        devices: [String: Int64] = [:],
        drivers: [String] = []
    ) {
        self.agents = agents
        self.staticPods = staticPods
        self.devices = devices
        self.drivers = drivers
    }

    /// As the cluster shows the node now.
    init(of node: Node, in cluster: LiveCluster) {
        let pods = cluster.pods(on: node.name).filter(\.isHealthy)
        // Those of a swarm only come once the host takes tasks again.
        let agents = pods.filter { $0.isDaemon && $0.owner?.kind != WorkloadID.globalServiceKind }
        self.agents = Set(agents.compactMap(\.workload)).sorted()
        staticPods = pods.filter(\.isMirror).map(\.id)
        devices = node.allocatable.extended.filter { $0.value > 0 && !node.limits.contains($0.key) }
        drivers = cluster.volumeDrivers(on: node.name).sorted()
    }

    var isEmpty: Bool { self == NodeReadiness() }

    /// The first thing that is still missing, in words; nil where all is there.
    func missingComponent(on node: Node, in cluster: LiveCluster) -> String? {
        let present = NodeReadiness(of: node, in: cluster)
        if let taint = node.taints.first(where: \.isNotReadyTaint) { return "it has the taint \(taint.key)" }
        if let pod = staticPods.first(where: { !present.staticPods.contains($0) }) { return "\(pod) is not Ready" }
        // A DaemonSet that somebody has deleted meanwhile is not missed.
        if let agent = agents.first(where: { !present.agents.contains($0) && cluster.workloads[$0] != nil }) {
            return "\(agent) has no Ready pod there"
        }
        for (name, count) in devices.sorted(by: { $0.key < $1.key }) where present.devices[name, default: 0] < count {
            return "it offers \(present.devices[name, default: 0]) \(name), and had \(count)"
        }
        let driver = drivers.first { !present.drivers.contains($0) }
        return driver.map { "the volume driver \($0) has not registered there" }
    }
}

extension Taint {
    /// Whoever prepares nodes takes it away once the node can work, as `node.cilium.io/agent-not-ready`.
    fileprivate var isNotReadyTaint: Bool {
        guard effect != .preferNoSchedule else { return false }
        let keywords = [
            "not-ready", "notready", "unreachable", "uninitialized", "network-unavailable", "startup-taint",
        ]
        return key.hasPrefix("readiness.k8s.io/") || keywords.contains { key.lowercased().contains($0) }
    }
}
