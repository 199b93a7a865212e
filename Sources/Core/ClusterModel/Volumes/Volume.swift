/// The namespace and name of a PersistentVolumeClaim: `NAMESPACE/NAME`.
package typealias ClaimID = PodID

/// A PersistentVolumeClaim and its volume, with the fields that decide where its pods may run.
package struct Volume: Hashable, Sendable {
    package enum Binding: Hashable, Sendable {
        /// The claim is bound to this PersistentVolume.
        case bound(volume: String)
        /// The claim will be bound when its first pod is scheduled (`WaitForFirstConsumer`).
        case waitsForPod
        /// The claim is not bound, so pods that use it cannot be scheduled.
        case unbound
    }

    /// The location of a volume's data, for a volume with only one storage replica. The storage system blocks the drain
    /// of the node with that replica.
    package enum UnreplicatedDataLocation: Hashable, Sendable {
        /// The volume's only replica might be on any node of the cluster.
        case anywhere
        /// The volume's only replica is on the pod's node, and the pod can run nowhere else.
        case onPodNode
    }

    /// An object that is being deleted while a pod still uses it.
    package enum TerminatingObjectKind: Hashable, Sendable {
        /// The PersistentVolumeClaim is being deleted. It disappears when its last pod is gone, usually together with
        /// its data.
        case claim
        /// The PersistentVolume is being deleted. Once the pod has left its node, the volume cannot be attached to any
        /// node again.
        case volume
    }

    package var claim: ClaimID
    package var binding: Binding
    /// The volume's required node affinity. At least one term must match. Empty means no constraint.
    package var nodeAffinity: [NodeSelectorTerm]
    /// The zone and region labels of the PersistentVolume. For each label key, a node that uses the volume must have
    /// one of the listed values.
    package var topology: [String: Set<String>]
    /// True if the volume attaches to one node at a time (`ReadWriteOnce`, `ReadWriteOncePod`). Its pods must share a
    /// node.
    package var attachesToOneNode: Bool
    /// Used by one pod at a time (`ReadWriteOncePod`).
    package var isForOnePod: Bool
    /// True if the data is on one machine (`local`, `hostPath`).
    package var isLocal: Bool
    /// The driver that attaches the volume. Nil if there is none, or if it is unknown.
    package var driver: String?
    /// The location of the volume's only replica. Nil if it has several, or if this is unknown.
    package var onlyReplica: UnreplicatedDataLocation?
    /// The configured number of Longhorn replicas, each on a different node. Nil for other volumes.
    package var replicas: Int?
    /// True if the claim allows several nodes to write at once (`ReadWriteMany`).
    package var isForManyNodes = true
    package var deletion: TerminatingObjectKind?
    /// A node other than the pod's whose VolumeAttachment has a `detachError`. A replacement pod on any other node
    /// would get a Multi-Attach error.
    package var nodeOfStuckAttachment: String?
    /// The storage in bytes that the volume will need when it is provisioned. The keys come from
    /// `capacityKey(of:for:)`. Empty if the CSI driver reports no capacity.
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

    /// Whether a pod with this claim may run on `node`. Follows the scheduler's volume plugins.
    ///
    /// A node without any zone or region label always passes the zone check.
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

    /// Returns a resource name for a CSI driver's capacity in one StorageClass. Evenkeel tracks the capacity for new
    /// volumes like an extended resource of a node. The unit is bytes.
    package static func capacityKey(of driver: String, for storageClass: String) -> String {
        "\(capacityKeyPrefix)\(driver) (class \(storageClass))"
    }

    package static let capacityKeyPrefix = "storage of "

    /// Maps beta topology labels to current ones. A node's current label satisfies a volume's beta label
    /// (`volume_zone.go`).
    private static let currentLabels = [
        "failure-domain.beta.kubernetes.io/zone": "topology.kubernetes.io/zone",
        "failure-domain.beta.kubernetes.io/region": "topology.kubernetes.io/region",
    ]

    /// The labels that tie a volume to a zone or region.
    package static let topologyLabels = [
        "topology.kubernetes.io/zone", "topology.kubernetes.io/region",
        "failure-domain.beta.kubernetes.io/zone", "failure-domain.beta.kubernetes.io/region",
    ]
}
