/// A claim's name in its namespace: `NAMESPACE/NAME`.
package typealias ClaimID = PodID

/// What a persistent volume claim is bound to, as far as it decides where its pods may run.
package struct Volume: Hashable, Sendable {
    package enum Binding: Hashable, Sendable {
        /// To this persistent volume.
        case bound(volume: String)
        /// Not yet, and bound wherever its first pod is placed (`WaitForFirstConsumer`).
        case waitsForPod
        /// Not, and no pod that wants it can be scheduled.
        case unbound
    }

    /// The storage keeps the node in service on which it lies.
    package enum SingleReplicaLocation: Hashable, Sendable {
        /// On some node of the cluster.
        case anywhere
        /// On the node where its pod runs, and the pod can run nowhere else.
        case onPodNode
    }

    /// What somebody has deleted, though a pod still uses it.
    package enum PendingDeletion: Hashable, Sendable {
        /// The claim: it goes when no pod uses it any more, and mostly takes its data along.
        case claim
        /// The persistent volume: once the pod has left, no node attaches it again.
        case volume
    }

    package var claim: ClaimID
    package var binding: Binding
    /// The volume's required node affinity: one of the terms must match; empty means no such rule.
    package var nodeAffinity: [NodeSelectorTerm]
    /// The volume's own zone and region labels: a node's label must have one of the values.
    package var topology: [String: Set<String>]
    /// Attaches to one node at a time (`ReadWriteOnce`, `ReadWriteOncePod`): its pods share a node.
    package var attachesToOneNode: Bool
    /// Used by one pod at a time (`ReadWriteOncePod`).
    package var isForOnePod: Bool
    /// Its data lies on one machine (`local`, `hostPath`).
    package var isLocal: Bool
    /// The driver that attaches it to nodes; nil where none does, or nobody says which.
    package var driver: String?
    /// Where the only copy of its data lies; nil where there are several, or nobody says.
    package var onlyReplica: SingleReplicaLocation?
    /// How many copies of its data Longhorn was told to keep, each on a node of its own; nil for other volumes.
    package var replicas: Int?
    /// Several nodes may write to it at a time, as far as its claim says (`ReadWriteMany`).
    package var isForManyNodes = true
    package var deletion: PendingDeletion?
    /// If it is still to be made: the room that it needs then of its node, by what ``room(of:for:)`` calls it. Empty where nobody
    /// reports what there is.
    package var requiredCapacity: [String: Int64] = [:]

    package init(
        claim: ClaimID,
        binding: Binding,
        nodeAffinity: [NodeSelectorTerm] = [],
        topology: [String: Set<String>] = [:],
        attachesToOneNode: Bool = false,
        isForOnePod: Bool = false,
        isLocal: Bool = false,
        driver: String? = nil
    ) {
        self.claim = claim
        self.binding = binding
        self.nodeAffinity = nodeAffinity
        self.topology = topology
        self.attachesToOneNode = attachesToOneNode
        self.isForOnePod = isForOnePod
        self.isLocal = isLocal
        self.driver = driver
    }

    /// Whether a pod with this claim may run on `node`, as the scheduler's volume plugins judge it.
    ///
    /// A zone label binds only nodes that carry zone or region labels at all.
    package func allows(_ node: Node) -> Bool {
        if binding == .unbound { return false }
        if !nodeAffinity.isEmpty, !nodeAffinity.contains(where: { $0.matches(node) }) { return false }
        let zoned = Self.topologyLabels.contains { node.labels[$0] != nil }
        return !zoned
            || topology.allSatisfy { key, values in
                let label = node.labels[key] ?? Self.currentLabels[key].flatMap { node.labels[$0] }
                return label.map(values.contains) ?? false
            }
    }

    /// What a driver's room for new volumes of a StorageClass is called among the resources of a node; in bytes.
    package static func capacityKey(of driver: String, for storageClass: String) -> String {
        "\(capacityKeyPrefix)\(driver) (class \(storageClass))"
    }

    package static let capacityKeyPrefix = "storage of "

    /// A volume's old label is met by a node's new one (`volume_zone.go`).
    private static let currentLabels = [
        "failure-domain.beta.kubernetes.io/zone": "topology.kubernetes.io/zone",
        "failure-domain.beta.kubernetes.io/region": "topology.kubernetes.io/region",
    ]

    /// The labels by which a volume is tied to a place.
    package static let topologyLabels = [
        "topology.kubernetes.io/zone", "topology.kubernetes.io/region",
        "failure-domain.beta.kubernetes.io/zone", "failure-domain.beta.kubernetes.io/region",
    ]
}
