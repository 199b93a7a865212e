package import ClusterModel

/// The components that were ready on a node before its maintenance. The node counts as back when all of them are ready
/// again.
///
/// The Ready condition is not enough: a node without its network agent is Ready too, but new pods hang there.
package struct NodeReadiness: Hashable, Sendable, Codable {
    /// The DaemonSets whose pod on the node was Ready.
    package var agents: [WorkloadID]
    /// The static pods that were Ready, such as the node's API server and etcd member.
    package var staticPods: [PodID]
    /// The extended resources of the node, such as `nvidia.com/gpu`.
    package var devices: [String: Int64]
    /// The CSI volume drivers that were registered on the node.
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

    /// Records what is ready on the node now.
    init(of node: Node, in cluster: WatchedClusterCache) {
        let pods = cluster.pods(on: node.name).filter(\.isHealthy)
        // Leave out Docker Swarm's global services, which are like DaemonSets. Swarm starts their tasks only after the
        // uncordon, so the run would wait forever.
        let agents = pods.filter { $0.isDaemon && $0.owner?.kind != WorkloadID.globalServiceKind }
        self.agents = Set(agents.compactMap(\.workload)).sorted()
        staticPods = pods.filter(\.isMirror).map(\.id)
        devices = node.allocatable.extended.filter { $0.value > 0 && !node.counterResourceNames.contains($0.key) }
        drivers = cluster.volumeDrivers(on: node.name).sorted()
    }

    var isEmpty: Bool { self == NodeReadiness() }

    /// Describes what the node still lacks after its maintenance, such as a Ready static pod. Only components that were
    /// ready before count. Nil if nothing is missing.
    ///
    /// - Parameter held: the drained nodes that return only after this node.
    func missingComponent(on node: Node, holding held: [String], in cluster: WatchedClusterCache) -> LocalizableMessage?
    {
        let present = NodeReadiness(of: node, in: cluster)
        if let taint = node.taints.first(where: \.isNotReadyTaint) { return "the node has the taint \(taint.key)" }
        if let pod = staticPods.first(where: { !present.staticPods.contains($0) }) { return "\(pod) is not Ready" }
        // Skip the other checks in a single-node cluster. Evicted pods, such as CoreDNS, start only after the uncordon
        // there. The other components might need these pods.
        if cluster.snapshot.onlyNode != nil { return nil }
        if let agent = missingAgent(on: node, holding: held, in: cluster) {
            return "\(agent) has no Ready pod on the node"
        }
        for (name, count) in devices.sorted(by: { $0.key < $1.key }) where present.devices[name, default: 0] < count {
            return "the node advertises \(present.devices[name, default: 0]) \(name), down from \(count)"
        }
        let driver = drivers.first { !present.drivers.contains($0) }
        return driver.map { "volume driver \($0) has not registered on the node" }
    }

    /// Returns a DaemonSet that still lacks a Ready pod on the node. Deleted DaemonSets are ignored.
    func missingAgent(on node: Node, holding held: [String], in cluster: WatchedClusterCache) -> WorkloadID? {
        let present = NodeReadiness(of: node, in: cluster).agents
        return agents.first {
            !present.contains($0) && cluster.workloads[$0] != nil
                && !needsUncordon($0, of: node, holding: held, in: cluster)
        }
    }

    /// True if the DaemonSet's pod cannot start before this node is uncordoned. The pod needs a server, such as a file
    /// server, that is Pending until this node or a node in `held` is back.
    private func needsUncordon(
        _ agent: WorkloadID,
        of node: Node,
        holding held: [String],
        in cluster: WatchedClusterCache
    ) -> Bool {
        guard let pod = cluster.pods(on: node.name).first(where: { $0.workload == agent }) else { return false }
        let waiting = Set(held + [node.name])
        return cluster.snapshot.sharedServices.all.contains { service in
            guard service.isUsed(by: pod), service.kind != .registry || !pod.canRestartWithoutRegistry,
                service.ordersEvictions, service.servers.allSatisfy({ cluster.healthyPods[$0] == nil })
            else { return false }
            return cluster.pods(on: "").contains { server in
                guard server.workload.map(service.servers.contains) == true else { return false }
                let places = cluster.snapshot.nodesThatCouldTake(successorOf: server, returning: waiting)
                let later = places.count { waiting.contains($0.name) }
                return later > 0 && (later == places.count || server.startProblem != nil)
            }
        }
    }
}

extension Taint {
    /// True for a taint that marks a node as still starting, such as `node.cilium.io/agent-not-ready`. A component on
    /// the node, such as the network plugin, removes the taint once the node can run pods.
    fileprivate var isNotReadyTaint: Bool {
        guard effect != .preferNoSchedule else { return false }
        let keywords = [
            "not-ready", "notready", "unreachable", "uninitialized", "network-unavailable", "startup-taint",
        ]
        return key.hasPrefix("readiness.k8s.io/") || keywords.contains { key.lowercased().contains($0) }
    }
}

extension NodeReadiness {
    func hasControlPlanePods(on node: String) -> Bool {
        staticPods.contains { !ControlPlane.Components(of: Pod(id: $0, node: node, isMirror: true)).isEmpty }
    }
}
