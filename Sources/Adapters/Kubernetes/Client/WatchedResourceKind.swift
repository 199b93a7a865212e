import ClusterModel

/// A kind of object that is listed and watched.
struct WatchedResourceKind: Sendable, Hashable {
    var type: KubernetesObjectType
    var plural: String
    /// If set, only objects of this namespace are read.
    var namespace: String?
    /// True if planning works without this kind. The kind is skipped if RBAC forbids it or the server does not serve
    /// it.
    var isOptional = false
    /// True if the kind is listed but not watched. Evenkeel needs such kinds only for storage capacity and for some
    /// findings.
    var isListOnly = false
    /// True if only some clusters serve this API.
    var mayBeAbsent = false

    var isDeviceKind: Bool { type.apiVersion.hasPrefix("resource.k8s.io/") }

    var path: String {
        let root = type.apiVersion == "v1" ? "/api/v1" : "/apis/\(type.apiVersion)"
        return namespace.map { "\(root)/namespaces/\($0)/\(plural)" } ?? "\(root)/\(plural)"
    }

    /// All kinds except those of Dynamic Resource Allocation, whose API versions must be discovered first.
    static func all(policyVersion: String) -> [WatchedResourceKind] {
        func kind(_ kind: String, _ apiVersion: String, _ plural: String) -> WatchedResourceKind {
            WatchedResourceKind(type: KubernetesObjectType(kind: kind, apiVersion: apiVersion), plural: plural)
        }
        return [
            kind("ReplicaSet", "apps/v1", "replicasets"),
            kind("Deployment", "apps/v1", "deployments"),
            kind("StatefulSet", "apps/v1", "statefulsets"),
            kind("DaemonSet", "apps/v1", "daemonsets"),
            kind("ReplicationController", "v1", "replicationcontrollers"),
            kind("Job", "batch/v1", "jobs"),
            kind("PodDisruptionBudget", policyVersion, "poddisruptionbudgets"),
            kind("Node", "v1", "nodes"),
            kind("Pod", "v1", "pods"),
        ] + optional + listOnlyKinds
    }

    private static var listOnlyKinds: [WatchedResourceKind] {
        let kinds = [
            ("Service", "v1", "services"),
            ("ValidatingWebhookConfiguration", "admissionregistration.k8s.io/v1", "validatingwebhookconfigurations"),
            ("MutatingWebhookConfiguration", "admissionregistration.k8s.io/v1", "mutatingwebhookconfigurations"),
            // The storage capacity kinds are not watched. Free capacity changes often, but a node's total stays the
            // same while pods move.
            ("CSIDriver", "storage.k8s.io/v1", "csidrivers"),
            ("CSIStorageCapacity", "storage.k8s.io/v1", "csistoragecapacities"),
            ("HorizontalPodAutoscaler", "autoscaling/v2", "horizontalpodautoscalers"),
            ("NetworkPolicy", "networking.k8s.io/v1", SnapshotWarning.networkPolicies),
        ]
        return kinds.map { kind, apiVersion, plural in
            let type = KubernetesObjectType(kind: kind, apiVersion: apiVersion)
            return WatchedResourceKind(type: type, plural: plural, isOptional: true, isListOnly: true)
        } + [verticalAutoscalers, quotas]
    }

    private static let verticalAutoscalers = WatchedResourceKind(
        type: KubernetesObjectType(kind: "VerticalPodAutoscaler", apiVersion: "autoscaling.k8s.io/v1"),
        plural: "verticalpodautoscalers",
        isOptional: true,
        isListOnly: true,
        mayBeAbsent: true
    )

    static let jobSets = WatchedResourceKind(
        type: KubernetesObjectType(kind: JobSet.kind, apiVersion: "jobset.x-k8s.io/v1alpha2"),
        plural: "jobsets",
        isOptional: true,
        isListOnly: true
    )

    static let virtualMachines = WatchedResourceKind(
        type: KubernetesObjectType(kind: VirtualMachineInstance.kind, apiVersion: "kubevirt.io/v1"),
        plural: "virtualmachineinstances",
        isOptional: true,
        isListOnly: true
    )

    static let ingresses = WatchedResourceKind(
        type: KubernetesObjectType(kind: "Ingress", apiVersion: "networking.k8s.io/v1"),
        plural: "ingresses",
        isOptional: true,
        isListOnly: true
    )

    static let attachments = WatchedResourceKind(
        type: KubernetesObjectType(kind: VolumeAttachment.kind, apiVersion: "storage.k8s.io/v1"),
        plural: "volumeattachments",
        isOptional: true,
        isListOnly: true
    )

    /// ResourceQuotas are polled, not watched: their status changes with every pod, but their limits rarely change.
    static let quotas = WatchedResourceKind(
        type: KubernetesObjectType(kind: "ResourceQuota", apiVersion: "v1"),
        plural: "resourcequotas",
        isOptional: true,
        isListOnly: true
    )

    static func nodePolicies(_ kind: NodePolicyKind) -> WatchedResourceKind {
        WatchedResourceKind(type: kind.type, plural: kind.plural, isOptional: true, isListOnly: true, mayBeAbsent: true)
    }

    static func deviceTaintRules(_ version: String) -> WatchedResourceKind {
        let type = KubernetesObjectType(kind: "DeviceTaintRule", apiVersion: version)
        return WatchedResourceKind(type: type, plural: "devicetaintrules", isOptional: true)
    }

    static func devices(_ version: String) -> [WatchedResourceKind] {
        let kinds = [
            ("ResourceClaim", "resourceclaims"), ("ResourceClaimTemplate", "resourceclaimtemplates"),
            ("ResourceSlice", "resourceslices"), ("DeviceClass", "deviceclasses"),
        ]
        return kinds.map { kind, plural in
            WatchedResourceKind(
                type: KubernetesObjectType(kind: kind, apiVersion: version),
                plural: plural,
                isOptional: true
            )
        }
    }

    /// The kinds of objects that show which nodes can use a volume.
    static var storageKinds: [WatchedResourceKind] {
        optional.filter { ["PersistentVolume", "StorageClass", "CSINode"].contains($0.type.kind) }
    }

    private static var optional: [WatchedResourceKind] {
        func kind(
            _ kind: String,
            _ apiVersion: String,
            _ plural: String,
            in namespace: String? = nil
        ) -> WatchedResourceKind {
            let type = KubernetesObjectType(kind: kind, apiVersion: apiVersion)
            return WatchedResourceKind(type: type, plural: plural, namespace: namespace, isOptional: true)
        }
        return [
            kind("PersistentVolumeClaim", "v1", "persistentvolumeclaims"),
            kind("PersistentVolume", "v1", "persistentvolumes"),
            kind("StorageClass", "storage.k8s.io/v1", "storageclasses"),
            kind("CSINode", "storage.k8s.io/v1", "csinodes"),
            kind("ControllerRevision", "apps/v1", "controllerrevisions"),
            kind("Namespace", "v1", "namespaces"),
            kind("Lease", "coordination.k8s.io/v1", "leases", in: "kube-system"),
        ]
    }
}
