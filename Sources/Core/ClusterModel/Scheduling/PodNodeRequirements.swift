/// What a pod asks of a node itself, whatever stands there: by its selector, affinity, tolerations, volumes, images, the features
/// that it uses, and the labels over which it is spread.
///
/// Pods that ask for the same share one answer.
package struct PodNodeRequirements: Hashable, Sendable {
    package var nodeSelector: Labels
    /// One of the terms must match; empty means no such rule.
    package var nodeAffinity: [NodeSelectorTerm]
    /// Nil if taints do not apply to the pod.
    package var tolerations: [Toleration]?
    /// Labels that the node must have for a topology spread, whatever their values.
    package var topologyKeys: [String]
    package var features: [String]
    package var images = ImageRequirements()
    /// From where its volumes can be reached, each without what tells it apart; those that are not tied to any place are left out.
    package var volumes: [Volume] = []

    package init(of pod: Pod) {
        nodeSelector = pod.nodeSelector
        nodeAffinity = pod.nodeAffinity
        tolerations = pod.tolerations
        topologyKeys = pod.topologySpread.map(\.topologyKey)
        features = pod.features
    }

    package init(of pod: Pod, images: ImageRequirements, volumes: [Volume]) {
        self.init(of: pod)
        self.images = images
        self.volumes = volumes.compactMap(\.nodeConstraints)
    }

    /// What a topology spread asks of the nodes that it counts.
    package init(of spread: TopologySpread, in pod: Pod) {
        self.init(of: pod)
        topologyKeys = Set(topologyKeys).sorted()
        if spread.nodeAffinityPolicy != .honor { (nodeSelector, nodeAffinity) = ([:], []) }
        if spread.nodeTaintsPolicy != .honor { tolerations = nil }
        features = []
    }

    /// The first thing that the node lacks; nil where it can take such a pod.
    ///
    /// - Parameter isBack: whether the node is to be looked at as it is after its maintenance, when taints that tell of its state
    ///   are gone.
    package func mismatch(with node: Node, isBack: Bool = false) -> PodNodeMismatch? {
        for (key, value) in nodeSelector where node.labels[key] != value {
            return .nodeSelector(key: key, value: value)
        }
        if !nodeAffinity.isEmpty, !nodeAffinity.contains(where: { $0.matches(node) }) { return .nodeAffinity }
        for key in topologyKeys where node.labels[key] == nil { return .topologyKey(key) }
        if let tolerations {
            for taint in node.taints where taint.effect != .preferNoSchedule && !(isBack && taint.reflectsNodeState) {
                if !tolerations.contains(where: { $0.tolerates(taint) }) { return .taint(taint) }
            }
        }
        if !node.features.isSuperset(of: features) { return .features }
        if !images.areMet(by: node) { return .images(images.unmet(by: node)) }
        return volumes.allSatisfy { $0.allows(node) } ? nil : .volume
    }

    /// Whether the scheduler may put such a pod there, room and other pods aside.
    package func areMet(by node: Node) -> Bool { if case nil = mismatch(with: node) { true } else { false } }
}

/// Why a node can take a pod on no account.
package enum PodNodeMismatch: Hashable, Sendable {
    case nodeSelector(key: String, value: String)
    case nodeAffinity
    /// It lacks a label over which the pod is spread.
    case topologyKey(String)
    case taint(Taint)
    /// It does not declare a feature that the pod uses.
    case features
    /// The scheduler would put the pod there, and it would never start without these.
    case images(ImageRequirements)
    /// A volume cannot be reached from there.
    case volume
}

extension Taint {
    /// Goes by itself when the node is back.
    package var reflectsNodeState: Bool { key.hasPrefix("node.kubernetes.io/") }
}

extension Volume {
    /// What ties it to some of the nodes, without what tells it from other volumes; nil where nothing does.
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
