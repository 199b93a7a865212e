/// What a pod needs from a node, regardless of other pods. Covers the node selector, affinity, tolerations, volumes,
/// images, node features and topology keys.
///
/// Pods with equal requirements fit the same nodes, so the matching nodes can be cached.
package struct SchedulingRequirements: Hashable, Sendable {
    package var nodeSelector: Labels
    /// The required node affinity: a node must match at least one of these `nodeSelectorTerms`. Empty means no node
    /// affinity.
    package var nodeAffinity: [NodeSelectorTerm]
    /// The pod's tolerations. Nil if the taints of nodes are to be ignored.
    package var tolerations: [Toleration]?
    /// The `topologyKey` of each of the pod's topology spread constraints. A node must have all these labels, with any
    /// value.
    package var topologyKeys: [String]
    package var features: [String]
    package var images = ContainerImageRequirements()
    /// The pod's volumes that restrict its nodes. Only their node affinity and zone labels are kept.
    package var volumes: [Volume] = []

    package init(of pod: Pod) {
        nodeSelector = pod.nodeSelector
        nodeAffinity = pod.nodeAffinity
        tolerations = pod.tolerations
        topologyKeys = pod.topologySpread.map(\.topologyKey)
        features = pod.features
    }

    package init(of pod: Pod, images: ContainerImageRequirements, volumes: [Volume]) {
        self.init(of: pod)
        self.images = images
        self.volumes = volumes.compactMap(\.nodeConstraints)
    }

    /// A topology spread constraint counts only some nodes. Creates the requirements that select these nodes.
    package init(of spread: TopologySpread, in pod: Pod) {
        self.init(of: pod)
        topologyKeys = Set(topologyKeys).sorted()
        if spread.nodeAffinityPolicy != .honor { (nodeSelector, nodeAffinity) = ([:], []) }
        if spread.nodeTaintsPolicy != .honor { tolerations = nil }
        features = []
    }

    /// The first requirement that the node does not meet. Nil if it meets all.
    ///
    /// After maintenance, temporary taints such as `node.kubernetes.io/not-ready` are assumed to be gone.
    package func mismatch(with node: Node, afterMaintenance: Bool = false) -> NodeIneligibilityReason? {
        for (key, value) in nodeSelector where node.labels[key] != value {
            return .nodeSelector(key: key, value: value)
        }
        if !nodeAffinity.isEmpty, !nodeAffinity.contains(where: { $0.matches(node) }) { return .nodeAffinity }
        for key in topologyKeys where node.labels[key] == nil { return .topologyKey(key) }
        if let tolerations {
            for taint in node.taints
            where taint.effect != .preferNoSchedule && !(afterMaintenance && taint.reflectsNodeState) {
                if !tolerations.contains(where: { $0.tolerates(taint) }) { return .taint(taint) }
            }
        }
        if !node.features.isSuperset(of: features) { return .features }
        if !images.areMet(by: node) { return .images(images.unmet(by: node)) }
        return volumes.allSatisfy { $0.allows(node) } ? nil : .volume
    }

    /// Whether the node meets all requirements. Does not check capacity or other pods.
    package func areMet(by node: Node) -> Bool { if case nil = mismatch(with: node) { true } else { false } }
}

/// Why a node can never run a pod, even with free capacity.
package enum NodeIneligibilityReason: Hashable, Sendable {
    case nodeSelector(key: String, value: String)
    case nodeAffinity
    /// The node lacks the topology key of one of the pod's spread constraints.
    case topologyKey(String)
    case taint(Taint)
    /// The pod needs a feature that the node's kubelet does not declare.
    case features
    /// The scheduler would accept the node, but the pod's images would not start on it.
    case images(ContainerImageRequirements)
    /// The node cannot reach one of the pod's volumes.
    case volume
}

extension Taint {
    /// True for taints that reflect the node's state. Kubernetes removes them when the node is healthy again.
    package var reflectsNodeState: Bool { key.hasPrefix("node.kubernetes.io/") }
}

extension Volume {
    /// A copy with only the volume's node affinity and topology. Nil if it has neither.
    fileprivate var nodeConstraints: Volume? {
        if nodeAffinity.isEmpty, topology.isEmpty { return nil }
        return Volume(
            claim: ClaimID(namespace: "", name: ""),
            binding: .waitsForPod,
            nodeAffinity: nodeAffinity,
            topology: topology
        )
    }
}
