import ClusterModel
import KubernetesReleases

/// A parsed PersistentVolumeClaim.
struct PersistentVolumeClaim: Hashable {
    var id: ClaimID
    var volume = ""
    /// The claim's `storageClassName`. Nil if it has none.
    var storageClass: String?
    var accessModes: Set<String> = []
    var requestedBytes: Int64 = 0
    /// True if the claim is bound to a volume, according to its status or its `bind-completed` annotation.
    var isBound = false
    var isTerminating = false
    /// True if a pod owns the claim. The claim is deleted with the pod, and the replacement pod gets a new one.
    var isEphemeral = false

    static let boundAnnotation = "pv.kubernetes.io/bind-completed"

    /// The name prefix of KubeVirt's claims for firmware state. They do not tie a VM to a node, because migration
    /// copies the state.
    static let firmwareClaimPrefix = "persistent-state-for-"

    /// Also true if the access modes are unknown.
    var allowsMultiNodeWrites: Bool {
        accessModes.isEmpty || accessModes.contains("ReadWriteMany") || id.name.hasPrefix(Self.firmwareClaimPrefix)
    }

    init(json cursor: inout JSONCursor, _ shared: JSONParseCache) throws {
        var head = ObjectMetadata()
        var phase = ""
        id = ClaimID(namespace: "", name: "")
        try cursor.object { cursor, key in
            switch key {
            case "metadata": try head.read(&cursor, shared, annotations: .one(Self.boundAnnotation))
            case "spec":
                try cursor.object { cursor, key in
                    switch key {
                    case "volumeName": volume = try cursor.text()
                    case "storageClassName": storageClass = try cursor.scalar()
                    case "accessModes": accessModes = Set(try cursor.strings())
                    case "resources":
                        try cursor.object(at: "requests") {
                            try $0.object(at: "storage") { requestedBytes = try $0.quantity() ?? 0 }
                        }
                    default: try cursor.skip()
                    }
                }
            case "status": try cursor.object(at: "phase") { phase = try $0.text() }
            default: try cursor.skip()
            }
        }
        id = head.id
        isTerminating = head.isTerminating
        isEphemeral = head.owner?.kind == "Pod"
        isBound =
            !volume.isEmpty && phase != "Lost" && (head.annotations[Self.boundAnnotation] != nil || phase != "Pending")
    }
}

/// A parsed PersistentVolume.
struct PersistentVolume: Hashable {
    var name = ""
    var nodeAffinity: [NodeSelectorTerm] = []
    /// The zones and regions in the volume's labels, by label key.
    var topology: [String: Set<String>] = [:]
    var accessModes: Set<String> = []
    /// True for a `local` or `hostPath` volume, whose data is on one machine.
    var isLocal = false
    /// True if the volume is mounted over the network and never attached to a node.
    var isNetworkMount = false
    var driver: String?
    /// The server of a network volume.
    var serverHost: String?
    /// The volume's in-tree type, if a Kubernetes release removes the support for this type. Nil otherwise.
    var removedType: String?
    var isTerminating = false
    /// True if the volume's claim was deleted, and its data still exists.
    var isReleased = false
    var onlyReplica: Volume.UnreplicatedDataLocation?
    /// The number of replicas of a Longhorn volume.
    var replicas: Int?

    init(json cursor: inout JSONCursor, _ shared: JSONParseCache) throws {
        var head = ObjectMetadata()
        try cursor.object { cursor, key in
            switch key {
            case "metadata": try head.read(&cursor, shared, annotations: .none)
            case "spec": try readSpec(&cursor)
            case "status": try cursor.object(at: "phase") { isReleased = try $0.text() == "Released" }
            default: try cursor.skip()
            }
        }
        name = head.name
        isTerminating = head.isTerminating
        for key in Volume.topologyLabels { topology[key] = head.labels[key].flatMap(Self.parseZones) }
    }

    private mutating func readSpec(_ cursor: inout JSONCursor) throws {
        try cursor.object { cursor, key in
            if try cursor.peek() == .object, KubernetesBreakingChangeTable.kubernetes.removes(volume: key.text) {
                removedType = key.text
            }
            if let host = VolumeServerAddress.host(in: key, cursor) { serverHost = host }
            switch key {
            case "accessModes": accessModes = Set(try cursor.strings())
            case "nodeAffinity":
                try cursor.object(at: "required") {
                    nodeAffinity = try NodeSelectorTerm.list(&$0).comparedByLabels
                }
            case "local", "hostPath":
                isLocal = try cursor.peek() != .null
                try cursor.skip()
            case "csi": try readDriver(&cursor)
            case "nfs", "cephfs", "azureFile", "glusterfs":
                isNetworkMount = try cursor.peek() != .null
                if isNetworkMount { driver = InTreeVolumes.driver(of: key) }
                try cursor.skip()
            default:
                if let driver = InTreeVolumes.driver(of: key), try cursor.peek() != .null { self.driver = driver }
                try cursor.skip()
            }
        }
    }

    private mutating func readDriver(_ cursor: inout JSONCursor) throws {
        var replicas: Int?
        var staysBesidePod = false
        try cursor.object { cursor, key in
            switch key {
            case "driver": driver = try cursor.scalar()
            case "volumeAttributes":
                try cursor.object { cursor, key in
                    switch key {
                    case "numberOfReplicas": replicas = UInt8(try cursor.text()).map { Int($0) }
                    case "dataLocality": staysBesidePod = try cursor.text() == "strict-local"
                    default: try cursor.skip()
                    }
                }
            default: try cursor.skip()
            }
        }
        guard driver == Volume.longhorn else { return }
        self.replicas = replicas
        if replicas == 1 { onlyReplica = staysBesidePod ? .onPodNode : .anywhere }
    }

    /// Splits the value of a volume's zone label into zones: `a__b` names two zones. Nil if a zone name is empty, as in
    /// Kubernetes' `LabelZonesToSet`.
    private static func parseZones(_ text: String) -> Set<String>? {
        let zones = text.split(separator: "__", omittingEmptySubsequences: false)
            .map { $0.drop { $0 == " " } }
        return zones.contains(where: \.isEmpty) ? nil : Set(zones.map(String.init))
    }
}

extension [NodeSelectorTerm] {
    /// The node affinity terms of a volume, as the scheduler applies them. The scheduler compares only node labels, so
    /// a term with only `matchFields` matches every node.
    fileprivate var comparedByLabels: [NodeSelectorTerm] {
        if contains(where: { $0.matchExpressions.isEmpty && !$0.matchFields.isEmpty }) { return [] }
        return map { NodeSelectorTerm(matchExpressions: $0.matchExpressions) }
    }
}

/// A parsed StorageClass.
struct StorageClass: Hashable {
    var name = ""
    var waitsForPod = false
    var isDefault = false
    /// The CSI driver of the class's volumes.
    var driver: String?
    /// The topologies in which volumes may be created. A node must match one term; empty allows all nodes.
    var allowedTopologies: [NodeSelectorTerm] = []
    /// How many copies the storage keeps of each volume. Nil if the parameters do not say.
    var copies: Int?

    /// The parameters in which storage systems state the number of copies.
    static let copiesParameters = [
        "linstor.csi.linbit.com/placementCount", "linstor.csi.linbit.com/autoPlace", "placementCount", "autoPlace",
        "repl", "replicas", "replicaCount", "numReplicas", "numberOfReplicas", "replication", "replicationFactor",
        "replica", "replica-count", "replicationCount", "replication-factor", "redundancy", "copies",
    ]

    static let defaultAnnotation = "storageclass.kubernetes.io/is-default-class"

    init(json cursor: inout JSONCursor, _ shared: JSONParseCache) throws {
        var head = ObjectMetadata()
        try cursor.object { cursor, key in
            switch key {
            case "metadata":
                try head.read(&cursor, shared, annotations: .one(Self.defaultAnnotation))
            case "provisioner": driver = InTreeVolumes.driver(ofProvisioner: try cursor.text())
            case "parameters":
                let parameters = try cursor.map()
                copies = Self.copiesParameters.compactMap { parameters[$0].flatMap { Int($0) } }.first
            case "allowedTopologies": allowedTopologies = try cursor.list { try NodeSelectorTerm(topology: &$0) }
            case "volumeBindingMode": waitsForPod = try cursor.text() == "WaitForFirstConsumer"
            default: try cursor.skip()
            }
        }
        name = head.name
        isDefault = head.annotations[Self.defaultAnnotation] == "true"
    }
}
