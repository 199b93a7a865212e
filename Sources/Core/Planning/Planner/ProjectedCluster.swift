package import ClusterModel

/// A cluster as it stands once waves have been carried out and every pod went where its witness says.
package struct ProjectedCluster: Sendable {
    package private(set) var cluster: Cluster
    private let campaign: PlanRequest
    /// Nodes that serve the API.
    private let servers: Set<String>

    package init(_ cluster: Cluster, campaign: PlanRequest) {
        self.cluster = cluster
        self.campaign = campaign
        servers = Set(cluster.controlPlane.servers.keys)
    }

    /// Brings the pods to their targets, and the nodes to their version.
    package mutating func carryOut(_ wave: Wave) {
        let nodes = wave.nodes.compactMap { cluster.node($0) }
        for move in wave.moves {
            guard var pod = cluster.pod(move.pod)?.renewed else { continue }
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
        for node in nodes { settle(node, to: wave.version ?? campaign.targetVersion) }
    }

    private mutating func settle(_ node: Node, to version: Version?) {
        guard campaign.returnsNodes else {
            cluster.apply(.nodeGone(node.name))
            return
        }
        guard let version else { return }
        raise(node.name, to: version)
    }

    /// Says that the node has the version now; what the API server stated before no longer holds then.
    mutating func raise(_ name: String, to version: Version) {
        guard var node = cluster.node(name) else { return }
        node.kubeletVersion = version.following(node.kubeletVersion)
        cluster.apply(.node(node))
        cluster.evidence.passedMinors[name, default: []].insert(version.minor)
        guard servers.contains(name) else { return }
        cluster.serverVersion = nil
        cluster.serverBehaviours[name] = nil
    }
}
