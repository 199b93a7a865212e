/// A kind of object that is listed and watched.
struct WatchedKind: Sendable, Hashable {
    var type: ObjectType
    var plural: String
    /// Only the objects of this namespace, where it is not nil.
    var namespace: String?
    /// A plan can do without it: it is left out where a role or the server does not allow it.
    var isOptional = false
    /// Serves a finding of the plan, or tells of single pods behind one Service or of room for new volumes: it is listed with
    /// all others and not watched.
    var isListOnly = false
    /// Only some clusters have this API.
    var mayBeAbsent = false

    var isDeviceKind: Bool { type.apiVersion.hasPrefix("resource.k8s.io/") }

    var path: String {
        let root = type.apiVersion == "v1" ? "/api/v1" : "/apis/\(type.apiVersion)"
        return namespace.map { "\(root)/namespaces/\($0)/\(plural)" } ?? "\(root)/\(plural)"
    }

    /// All but the kinds of devices, whose versions the server has to tell.
    static func all(policyVersion: String) -> [WatchedKind] {
        func kind(_ kind: String, _ apiVersion: String, _ plural: String) -> WatchedKind {
            WatchedKind(type: ObjectType(kind: kind, apiVersion: apiVersion), plural: plural)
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

    private static var listOnlyKinds: [WatchedKind] {
        let kinds = [
            ("Service", "v1", "services"),
            ("ValidatingWebhookConfiguration", "admissionregistration.k8s.io/v1", "validatingwebhookconfigurations"),
            ("MutatingWebhookConfiguration", "admissionregistration.k8s.io/v1", "mutatingwebhookconfigurations"),
            // Drivers report often, but what a node has in all stays the same while pods move: one look is enough.
            ("CSIDriver", "storage.k8s.io/v1", "csidrivers"),
            ("CSIStorageCapacity", "storage.k8s.io/v1", "csistoragecapacities"),
            ("HorizontalPodAutoscaler", "autoscaling/v2", "horizontalpodautoscalers"),
        ]
        return kinds.map { kind, apiVersion, plural in
            let type = ObjectType(kind: kind, apiVersion: apiVersion)
            return WatchedKind(type: type, plural: plural, isOptional: true, isListOnly: true)
        } + [verticalAutoscalers, quotas]
    }

    private static let verticalAutoscalers = WatchedKind(
        type: ObjectType(kind: "VerticalPodAutoscaler", apiVersion: "autoscaling.k8s.io/v1"),
        plural: "verticalpodautoscalers",
        isOptional: true,
        isListOnly: true,
        mayBeAbsent: true
    )

    /// Their status changes with every pod, and what they allow hardly ever: a look now and then costs less than a watch.
    static let quotas = WatchedKind(
        type: ObjectType(kind: "ResourceQuota", apiVersion: "v1"),
        plural: "resourcequotas",
        isOptional: true,
        isListOnly: true
    )

    static func deviceTaintRules(_ version: String) -> WatchedKind {
        let type = ObjectType(kind: "DeviceTaintRule", apiVersion: version)
        return WatchedKind(type: type, plural: "devicetaintrules", isOptional: true)
    }

    static func devices(_ version: String) -> [WatchedKind] {
        let kinds = [
            ("ResourceClaim", "resourceclaims"), ("ResourceClaimTemplate", "resourceclaimtemplates"),
            ("ResourceSlice", "resourceslices"), ("DeviceClass", "deviceclasses"),
        ]
        return kinds.map { kind, plural in
            WatchedKind(type: ObjectType(kind: kind, apiVersion: version), plural: plural, isOptional: true)
        }
    }

    /// Kinds that tell from where volumes can be reached.
    static var storageKinds: [WatchedKind] {
        optional.filter { ["PersistentVolume", "StorageClass", "CSINode"].contains($0.type.kind) }
    }

    private static var optional: [WatchedKind] {
        func kind(_ kind: String, _ apiVersion: String, _ plural: String, in namespace: String? = nil) -> WatchedKind {
            let type = ObjectType(kind: kind, apiVersion: apiVersion)
            return WatchedKind(type: type, plural: plural, namespace: namespace, isOptional: true)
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
