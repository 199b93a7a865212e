package import ClusterModel
package import PlanModel

/// The cluster as it would be after some waves, if every pod moved to its planned node.
package struct PredictedClusterState: Sendable {
    package private(set) var cluster: Cluster
    private let request: PlanRequest
    private let apiServerNodes: Set<String>

    package init(_ cluster: Cluster, request: PlanRequest) {
        self.cluster = cluster
        self.request = request
        apiServerNodes = Set(cluster.controlPlane.servers.keys)
    }

    /// Applies a wave: moves its pods to their targets, and upgrades or removes its nodes.
    package mutating func apply(_ wave: Wave) {
        let nodes = wave.nodes.compactMap { cluster.node($0) }
        for move in wave.moves {
            guard var pod = cluster.pod(move.pod)?.replacement else { continue }
            if move.to == move.from, pod.owner == nil {
                cluster.apply(.podGone(pod.id, uid: pod.uid))
            } else {
                pod.node = move.to
                cluster.apply(.pod(pod))
            }
        }
        let leaving = Set(nodes.map(\.name))
        for pod in cluster.pods where pod.terminating && pod.node.map(leaving.contains) == true {
            cluster.apply(.podGone(pod.id, uid: pod.uid))
        }
        for node in nodes { finishMaintenance(node, to: wave.version ?? request.targetVersion) }
    }

    private mutating func finishMaintenance(_ node: Node, to version: Version?) {
        guard request.returnsNodes else {
            cluster.apply(.nodeGone(node.name))
            return
        }
        guard let version else { return }
        upgrade(node.name, to: version)
    }

    /// Sets the node's kubelet version in the simulated cluster. For a control-plane node, also clears the stored API
    /// server version, which is now outdated.
    mutating func upgrade(_ name: String, to version: Version) {
        guard var node = cluster.node(name) else { return }
        node.kubeletVersion = version.keepingDistribution(node.kubeletVersion)
        cluster.apply(.node(node))
        cluster.upgradeCheckData.simulatedMinorsByNode[name, default: []].insert(version.minor)
        guard apiServerNodes.contains(name) else { return }
        cluster.serverVersion = nil
        cluster.effectiveServerVersions[name] = nil
    }
}
