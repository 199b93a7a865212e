/// The `kind` and `apiVersion` of a Kubernetes object.
struct KubernetesObjectType: Hashable, Sendable {
    var kind = ""
    /// The object's `apiVersion`. Empty if unknown.
    var apiVersion = ""

    /// The API group of each supported kind. The group must be checked, because other groups have kinds with the same
    /// names.
    private static let groups: [String: String] = [
        "DaemonSet": "apps", "Deployment": "apps", "ReplicaSet": "apps", "StatefulSet": "apps",
        "ReplicationController": "", "Job": "batch",
        "Node": "", "Pod": "", "Namespace": "", "PodDisruptionBudget": "policy",
        "PersistentVolume": "", "PersistentVolumeClaim": "", "StorageClass": "storage.k8s.io",
        "Lease": "coordination.k8s.io", "Endpoints": "", "EndpointSlice": "discovery.k8s.io",
        "CSINode": "storage.k8s.io", "CSIDriver": "storage.k8s.io", "CSIStorageCapacity": "storage.k8s.io",
        "ControllerRevision": "apps", "ResourceClaim": "resource.k8s.io", "ResourceClaimTemplate": "resource.k8s.io",
        "ResourceSlice": "resource.k8s.io", "DeviceClass": "resource.k8s.io", "PodGroup": "scheduling.k8s.io",
        "Service": "", "ResourceQuota": "", "ValidatingWebhookConfiguration": "admissionregistration.k8s.io",
        "MutatingWebhookConfiguration": "admissionregistration.k8s.io", "VerticalPodAutoscaler": "autoscaling.k8s.io",
        "HorizontalPodAutoscaler": "autoscaling", "DeviceTaintRule": "resource.k8s.io", "Ingress": "networking.k8s.io",
        "JobSet": "jobset.x-k8s.io", "VirtualMachineInstance": "kubevirt.io", "VolumeAttachment": "storage.k8s.io",
    ].merging(NodePolicyKind.all.map { ($0.type.kind, String($0.type.apiVersion.prefix { $0 != "/" })) }) { $1 }

    static let controllers: Set<String> = [
        "DaemonSet", "Deployment", "ReplicaSet", "StatefulSet", "ReplicationController", "Job",
    ]

    var isKnown: Bool {
        guard let group = Self.groups[kind] else { return false }
        return apiVersion.isEmpty || group == (apiVersion.contains("/") ? apiVersion.prefix { $0 != "/" } : "")
    }

    var isList: Bool { kind.hasSuffix("List") }

    /// The type of the items in a list of this kind, for example `Pod` for `PodList`. Nil for a kind that is not a
    /// list, and for `List`, whose items have their own kinds.
    var itemType: KubernetesObjectType? {
        guard isList, kind != "List" else { return nil }
        return KubernetesObjectType(kind: String(kind.dropLast(4)), apiVersion: apiVersion)
    }

    /// Reads an object only until `kind` and `apiVersion` are found. Nil if it has no `kind`.
    init?(ofObjectAt cursor: JSONCursor) throws {
        var ahead = cursor
        guard try ahead.peek() == .object else { return nil }
        var type = KubernetesObjectType()
        try ahead.members { cursor, key in
            switch key {
            case "kind": type.kind = try cursor.text()
            case "apiVersion": type.apiVersion = try cursor.text()
            default: try cursor.skip()
            }
            return type.kind.isEmpty || type.apiVersion.isEmpty
        }
        if type.kind.isEmpty { return nil }
        self = type
    }

    init(kind: String = "", apiVersion: String = "") {
        self.kind = kind
        self.apiVersion = apiVersion
    }
}
