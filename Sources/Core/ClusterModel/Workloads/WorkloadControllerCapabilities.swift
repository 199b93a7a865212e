/// How each kind of controller treats its pods.
///
/// For an unknown kind, Evenkeel assumes the worst: its pods might need a quorum, and an evicted pod might not be
/// recreated.
package struct WorkloadControllerCapabilities: OptionSet, Sendable {
    package let rawValue: UInt16

    package init(rawValue: UInt16) { self.rawValue = rawValue }

    /// The controller recreates a deleted pod.
    static let recreates = Self(rawValue: 1)
    /// The controller keeps a number of replicas.
    static let replicates = Self(rawValue: 2)
    /// The controller's pods are interchangeable, as in a Deployment. The pods of a StatefulSet are not treated as
    /// interchangeable, because they might need a quorum.
    static let hasInterchangeablePods = Self(rawValue: 4)
    /// The controller is known to have a replica count. Kubernetes needs that count to compute a PDB's expected pods.
    static let hasKnownReplicaCount = Self(rawValue: 8)
    /// `kubectl scale` changes the replica count.
    static let isScalable = Self(rawValue: 16)
    /// The replacement pod has the old pod's name, so it is created only after the old pod is gone.
    static let reusesNames = Self(rawValue: 32)
    /// The replacement pod starts while the old pod terminates.
    static let replacesAtOnce = Self(rawValue: 64)
    /// The controller manages its pods through ReplicaSets or ReplicationControllers. Evenkeel reads those objects
    /// instead of the controller.
    static let usesReplicaSets = Self(rawValue: 128)
    /// The controller runs one pod on each node, like a DaemonSet.
    static let runsOnEveryNode = Self(rawValue: 256)
    /// The controller creates its pod for one specific node, and again when that node returns.
    static let servesOneNode = Self(rawValue: 512)
    /// The pods run to completion.
    static let runsToCompletion = Self(rawValue: 1024)
    /// A KubeVirt virtual machine, which migrates to another pod on eviction.
    static let isVirtualMachine = Self(rawValue: 2048)
    /// The pods look like servers and are recreated, but an eviction loses their work. So `--jobs` applies to them.
    static let holdsWork = Self(rawValue: 4096)

    private static let members: Self = [.recreates, .replicates]

    private static let table: [String: Self] = [
        "Deployment": [.replicates, .hasInterchangeablePods, .isScalable],
        "ReplicaSet": [.members, .hasInterchangeablePods, .hasKnownReplicaCount, .replacesAtOnce],
        "ReplicationController": [
            .members, .hasInterchangeablePods, .hasKnownReplicaCount, .isScalable, .replacesAtOnce,
        ],
        "StatefulSet": [.members, .hasKnownReplicaCount, .reusesNames],
        "DaemonSet": [.recreates, .runsOnEveryNode],
        "Job": [.recreates, .runsToCompletion],
        // The owner of a static pod is its Node object, so the pod exists for that one node only.
        "Node": .servesOneNode,
        // The controllers of Argo Rollouts and OpenShift.
        "Rollout": [.replicates, .hasInterchangeablePods, .isScalable, .usesReplicaSets],
        "DeploymentConfig": [.replicates, .hasInterchangeablePods, .isScalable, .usesReplicaSets],
        // The controllers of OpenKruise.
        "CloneSet": [.members, .hasKnownReplicaCount, .isScalable],
        // The controllers of Strimzi and KubeBlocks.
        "StrimziPodSet": [.members, .reusesNames],
        "InstanceSet": [.members, .reusesNames],
        // The controllers of Koperator, Couchbase and CloudNativePG. Evenkeel does not read their replica counts.
        "KafkaCluster": .members,
        "CouchbaseCluster": .members,
        "Cluster": .members,
        // The Operator Lifecycle Manager recreates the pod of a CatalogSource.
        "CatalogSource": .recreates,
        // The listener pod of GitHub Actions runners only waits for CI jobs, so its eviction interrupts no work.
        "AutoscalingListener": .recreates,
        "RayCluster": .holdsWork,
        "VirtualMachineInstance": [.recreates, .isVirtualMachine],
        // The controllers of Longhorn. A ShareManager serves a volume to several nodes, and its pod can be recreated on
        // any node.
        "ShareManager": .recreates,
        "InstanceManager": .servesOneNode,
        "BackingImageManager": .servesOneNode,
        WorkloadID.serviceKind: [.members, .hasKnownReplicaCount],
        WorkloadID.globalServiceKind: [.recreates, .runsOnEveryNode],
    ]

    static func of(_ kind: String) -> Self { table[kind] ?? [] }
}

extension OwnerReference {
    /// True if the controller recreates a deleted pod.
    package var recreatesPods: Bool { traits.contains(.recreates) }

    package var holdsWork: Bool { traits.contains(.holdsWork) }

    /// True if the replacement pod has the old pod's name, and so is created only after the old pod is gone.
    package var reusesNames: Bool { traits.contains(.reusesNames) }

    /// True if the replacement pod starts while the old pod terminates.
    package var replacesAtOnce: Bool { traits.contains(.replacesAtOnce) }

    /// True if the controller has a replica count that a PDB can use.
    package var hasKnownReplicaCount: Bool { traits.contains(.hasKnownReplicaCount) }
}

extension WorkloadID {
    private var traits: WorkloadControllerCapabilities { .of(kind) }

    /// True if this kind of workload keeps a number of replicas.
    package var keepsReplicas: Bool { traits.contains(.replicates) }

    /// True if the workload might have several replicas. Includes unknown kinds, which might be databases.
    package var mayKeepReplicas: Bool {
        traits.isDisjoint(with: [.runsOnEveryNode, .servesOneNode, .runsToCompletion, .isVirtualMachine])
    }

    package var hasInterchangeablePods: Bool { traits.contains(.hasInterchangeablePods) }

    /// True if `kubectl scale` changes the workload's replica count.
    package var isScalable: Bool { traits.contains(.isScalable) }

    /// True if the workload manages pods through ReplicaSets or ReplicationControllers. Evenkeel reads those objects,
    /// and not the workload's own object.
    package var usesReplicaSets: Bool { traits.contains(.usesReplicaSets) }
}
