import ClusterModel
import KubernetesReleases

/// A PersistentVolumeClaim.
struct PersistentVolumeClaim: Hashable {
    var id: ClaimID
    var volume = ""
    /// Nil where it names none.
    var storageClass: String?
    var accessModes: Set<String> = []
    /// Bytes that it asks for.
    var size: Int64 = 0
    /// Its binding is complete, as its annotation or its status says.
    var isBound = false
    var isTerminating = false
    /// Made for one pod, and gone with it: the next pod gets another one.
    var isEphemeral = false

    static let boundAnnotation = "pv.kubernetes.io/bind-completed"

    /// KubeVirt keeps the state of a machine's firmware in a claim of its own, and copies that when the machine moves.
    static let firmwareClaimPrefix = "persistent-state-for-"

    /// Several nodes may write to it at a time; a claim of unknown modes is taken for such a one.
    var isForManyNodes: Bool {
        accessModes.isEmpty || accessModes.contains("ReadWriteMany") || id.name.hasPrefix(Self.firmwareClaimPrefix)
    }

    init(json cursor: inout JSONCursor, _ shared: ParseCache) throws {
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
                            try $0.object(at: "storage") { size = try $0.quantity() ?? 0 }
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

/// A PersistentVolume.
struct PersistentVolume: Hashable {
    var name = ""
    var nodeAffinity: [NodeSelectorTerm] = []
    /// The zones and regions that its labels name.
    var topology: [String: Set<String>] = [:]
    var accessModes: Set<String> = []
    /// Its data lies on one machine.
    var isLocal = false
    /// It is mounted over a network and never attached to a node.
    var isShared = false
    var driver: String?
    /// The machine that serves it over the network.
    var host: String?
    /// Its kind, if some release does not mount that by itself any more.
    var removedType: String?
    var isTerminating = false
    var onlyReplica: Volume.SingleReplicaLocation?
    /// Of Longhorn.
    var replicas: Int?

    init(json cursor: inout JSONCursor, _ shared: ParseCache) throws {
        var head = ObjectMetadata()
        try cursor.object { cursor, key in
            switch key {
            case "metadata": try head.read(&cursor, shared, annotations: .none)
            case "spec": try readSpec(&cursor)
            default: try cursor.skip()
            }
        }
        name = head.name
        isTerminating = head.isTerminating
        for key in Volume.topologyLabels { topology[key] = head.labels[key].flatMap(Self.parseZones) }
    }

    private mutating func readSpec(_ cursor: inout JSONCursor) throws {
        try cursor.object { cursor, key in
            if try cursor.peek() == .object, ReleaseTable.kubernetes.removes(volume: key.text) {
                removedType = key.text
            }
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
                isShared = try cursor.peek() != .null
                if isShared { driver = InTreeVolumes.driver(of: key) }
                try cursor.object(at: "server") { host = try $0.scalar() }
            case "iscsi":
                if try cursor.peek() != .null { driver = InTreeVolumes.driver(of: key) }
                try cursor.object(at: "targetPortal") { host = try $0.scalar().map { Self.host(ofPortal: $0) } }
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
                    case "server": host = try cursor.text()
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

    /// Without the port.
    private static func host(ofPortal portal: String) -> String {
        portal.hasPrefix("[") ? String(portal.dropFirst().prefix { $0 != "]" }) : String(portal.prefix { $0 != ":" })
    }

    /// `a__b` names two places; a name that is empty makes the whole label worthless (`LabelZonesToSet`).
    private static func parseZones(_ text: String) -> Set<String>? {
        let zones = text.split(separator: "__", omittingEmptySubsequences: false)
            .map { $0.drop { $0 == " " } }
        return zones.contains(where: \.isEmpty) ? nil : Set(zones.map(String.init))
    }
}

extension [NodeSelectorTerm] {
    /// As the scheduler applies them to a volume. It compares the labels of a node only, so a term that names nodes
    /// (`matchFields`) holds on all of them.
    fileprivate var comparedByLabels: [NodeSelectorTerm] {
        if contains(where: { $0.matchExpressions.isEmpty && !$0.matchFields.isEmpty }) { return [] }
        return map { NodeSelectorTerm(matchExpressions: $0.matchExpressions) }
    }
}

/// A StorageClass.
struct StorageClass: Hashable {
    var name = ""
    var waitsForPod = false
    var isDefault = false
    /// The driver that attaches its volumes.
    var driver: String?
    /// Where its volumes may be made: one of the terms must match; empty means anywhere.
    var allowedTopologies: [NodeSelectorTerm] = []

    static let defaultAnnotation = "storageclass.kubernetes.io/is-default-class"

    init(json cursor: inout JSONCursor, _ shared: ParseCache) throws {
        var head = ObjectMetadata()
        try cursor.object { cursor, key in
            switch key {
            case "metadata":
                try head.read(&cursor, shared, annotations: .one(Self.defaultAnnotation))
            case "provisioner": driver = InTreeVolumes.driver(ofProvisioner: try cursor.text())
            case "allowedTopologies": allowedTopologies = try cursor.list { try NodeSelectorTerm(topology: &$0) }
            case "volumeBindingMode": waitsForPod = try cursor.text() == "WaitForFirstConsumer"
            default: try cursor.skip()
            }
        }
        name = head.name
        isDefault = head.annotations[Self.defaultAnnotation] == "true"
    }
}
