/// What controllers do with their pods, a row for each kind.
///
/// A kind without a row is treated with care: its pods may need a majority of them, and it may not recreate an evicted one.
package struct WorkloadControllerBehavior: OptionSet, Sendable {
    package let rawValue: UInt16

    package init(rawValue: UInt16) { self.rawValue = rawValue }

    /// Makes a new pod when one goes.
    static let recreates = Self(rawValue: 1)
    /// Keeps a number of like pods.
    static let replicates = Self(rawValue: 2)
    /// Any of its pods serves as well as another. Members of a StatefulSet may need a majority of them.
    static let hasInterchangeablePods = Self(rawValue: 4)
    /// Says how many pods it wants; of others only the API server knows whether they do.
    static let isCountable = Self(rawValue: 8)
    /// `kubectl scale` changes that number.
    static let isScalable = Self(rawValue: 16)
    /// Its next pod has the name of the old one, and is made only once that is gone.
    static let reusesNames = Self(rawValue: 32)
    /// Its next pod starts while the old one ends.
    static let replacesAtOnce = Self(rawValue: 64)
    /// Keeps its pods by several ReplicaSets or ReplicationControllers while a new version comes. Only those are read.
    static let rollsOut = Self(rawValue: 128)
    /// Runs one pod on each node.
    static let coversNodes = Self(rawValue: 256)
    /// Makes its pod for one node, and again once that is back.
    static let servesOneNode = Self(rawValue: 512)
    /// Its work has an end.
    static let runsToCompletion = Self(rawValue: 1024)
    /// A virtual machine of KubeVirt, which goes on in another pod when this one is to be evicted.
    static let isVirtualMachine = Self(rawValue: 2048)

    private static let members: Self = [.recreates, .replicates]

    private static let table: [String: Self] = [
        "Deployment": [.replicates, .hasInterchangeablePods, .isScalable],
        "ReplicaSet": [.members, .hasInterchangeablePods, .isCountable, .replacesAtOnce],
        "ReplicationController": [.members, .hasInterchangeablePods, .isCountable, .isScalable, .replacesAtOnce],
        "StatefulSet": [.members, .isCountable, .reusesNames],
        "DaemonSet": [.recreates, .coversNodes],
        "Job": [.recreates, .runsToCompletion],
        // Static pods belong to their node.
        "Node": .servesOneNode,
        // Argo and OpenShift.
        "Rollout": [.replicates, .hasInterchangeablePods, .isScalable, .rollsOut],
        "DeploymentConfig": [.replicates, .hasInterchangeablePods, .isScalable, .rollsOut],
        // OpenKruise.
        "CloneSet": [.members, .isCountable, .isScalable],
        // Strimzi and KubeBlocks.
        "StrimziPodSet": [.members, .reusesNames],
        "InstanceSet": [.members, .reusesNames],
        // Koperator, Couchbase and CloudNativePG. Nobody reads how many pods they want.
        "KafkaCluster": .members,
        "CouchbaseCluster": .members,
        "Cluster": .members,
        // The Operator Lifecycle Manager.
        "CatalogSource": .recreates,
        // GitHub's runners: it waits for their next jobs, and runs none itself.
        "AutoscalingListener": .recreates,
        "VirtualMachineInstance": [.recreates, .isVirtualMachine],
        // Longhorn. The first serves a volume to several nodes, and is made again on any of them.
        "ShareManager": .recreates,
        "InstanceManager": .servesOneNode,
        "BackingImageManager": .servesOneNode,
        WorkloadID.serviceKind: [.members, .isCountable],
        WorkloadID.globalServiceKind: [.recreates, .coversNodes],
    ]

    fileprivate static func of(_ kind: String) -> Self { table[kind] ?? [] }
}

extension OwnerReference {
    var traits: WorkloadControllerBehavior { .of(kind) }

    /// Its controller makes a new pod when one goes.
    package var recreatesPods: Bool { traits.contains(.recreates) }

    /// Its next pod has the name of the old one, and is made only once that is gone.
    package var reusesNames: Bool { traits.contains(.reusesNames) }

    /// Its next pod starts while the old one ends.
    package var replacesAtOnce: Bool { traits.contains(.replacesAtOnce) }

    /// It says how many pods it wants, so that a budget can count them.
    package var isCountable: Bool { traits.contains(.isCountable) }
}

extension WorkloadID {
    private var traits: WorkloadControllerBehavior { .of(kind) }

    /// Its kind keeps a number of like pods.
    package var keepsReplicas: Bool { traits.contains(.replicates) }

    /// Its controller may run several replicas. So may one of an unknown kind, for example the members of a database.
    package var mayKeepReplicas: Bool {
        traits.isDisjoint(with: [.coversNodes, .servesOneNode, .runsToCompletion, .isVirtualMachine])
    }

    /// Any of its pods serves as well as another.
    package var hasInterchangeablePods: Bool { traits.contains(.hasInterchangeablePods) }

    /// `kubectl scale` changes how many pods it has.
    package var isScalable: Bool { traits.contains(.isScalable) }

    /// It keeps its pods by several ReplicaSets or ReplicationControllers while a new version comes, and only those are read.
    package var rollsOut: Bool { traits.contains(.rollsOut) }
}
