/// The kinds of object that the fake cluster stores.
package enum ResourceKind: String, CaseIterable, Hashable, Sendable {
    case node = "Node"
    case pod = "Pod"
    case namespace = "Namespace"
    case service = "Service"
    case replicationController = "ReplicationController"
    case persistentVolume = "PersistentVolume"
    case persistentVolumeClaim = "PersistentVolumeClaim"
    case event = "Event"
    case configMap = "ConfigMap"
    case resourceQuota = "ResourceQuota"
    case deployment = "Deployment"
    case replicaSet = "ReplicaSet"
    case statefulSet = "StatefulSet"
    case daemonSet = "DaemonSet"
    case job = "Job"
    case cronJob = "CronJob"
    case budget = "PodDisruptionBudget"
    case lease = "Lease"
    case volumeAttachment = "VolumeAttachment"
    case storageClass = "StorageClass"
    case csiNode = "CSINode"
    case csiDriver = "CSIDriver"
    case csiStorageCapacity = "CSIStorageCapacity"
    case priorityClass = "PriorityClass"
    case controllerRevision = "ControllerRevision"
    case resourceClaim = "ResourceClaim"
    case resourceClaimTemplate = "ResourceClaimTemplate"
    case resourceSlice = "ResourceSlice"
    case deviceClass = "DeviceClass"
    case validatingWebhooks = "ValidatingWebhookConfiguration"
    case mutatingWebhooks = "MutatingWebhookConfiguration"

    /// The API group. Empty for the core group.
    package var group: String {
        switch self {
        case .deployment, .replicaSet, .statefulSet, .daemonSet, .controllerRevision: "apps"
        case .job, .cronJob: "batch"
        case .budget: "policy"
        case .lease: "coordination.k8s.io"
        case .volumeAttachment, .storageClass, .csiNode, .csiDriver, .csiStorageCapacity: "storage.k8s.io"
        case .priorityClass: "scheduling.k8s.io"
        case .resourceClaim, .resourceClaimTemplate, .resourceSlice, .deviceClass: "resource.k8s.io"
        case .validatingWebhooks, .mutatingWebhooks: "admissionregistration.k8s.io"
        default: ""
        }
    }

    /// The plural resource name, as used in URL paths.
    package var plural: String {
        switch self {
        case .storageClass: "storageclasses"
        case .priorityClass: "priorityclasses"
        case .deviceClass: "deviceclasses"
        case .csiStorageCapacity: "csistoragecapacities"
        default: rawValue.lowercased() + "s"
        }
    }

    package var isNamespaced: Bool {
        switch self {
        case .node, .namespace, .persistentVolume, .volumeAttachment, .storageClass, .csiNode, .csiDriver,
            .priorityClass, .resourceSlice, .deviceClass, .validatingWebhooks, .mutatingWebhooks:
            false
        default: true
        }
    }

    package var shortNames: [String] {
        switch self {
        case .node: ["no"]
        case .pod: ["po"]
        case .namespace: ["ns"]
        case .service: ["svc"]
        case .replicationController: ["rc"]
        case .persistentVolume: ["pv"]
        case .persistentVolumeClaim: ["pvc"]
        case .event: ["ev"]
        case .configMap: ["cm"]
        case .resourceQuota: ["quota"]
        case .deployment: ["deploy"]
        case .replicaSet: ["rs"]
        case .statefulSet: ["sts"]
        case .daemonSet: ["ds"]
        case .cronJob: ["cj"]
        case .budget: ["pdb"]
        case .storageClass: ["sc"]
        case .priorityClass: ["pc"]
        case .job, .lease, .volumeAttachment, .csiNode, .csiDriver, .csiStorageCapacity, .controllerRevision,
            .resourceClaim, .resourceClaimTemplate, .resourceSlice, .deviceClass, .validatingWebhooks,
            .mutatingWebhooks:
            []
        }
    }

    /// True if `metadata.generation` counts the changes of the spec.
    var hasGeneration: Bool {
        switch self {
        case .pod, .replicationController, .deployment, .replicaSet, .statefulSet, .daemonSet, .job, .cronJob, .budget,
            .priorityClass, .validatingWebhooks, .mutatingWebhooks:
            true
        default: false
        }
    }

    /// True if the kind has a `status` subresource.
    package var hasStatus: Bool {
        switch self {
        case .event, .configMap, .lease, .storageClass, .csiNode, .csiDriver, .csiStorageCapacity, .priorityClass,
            .controllerRevision, .resourceClaimTemplate, .resourceSlice, .deviceClass, .validatingWebhooks,
            .mutatingWebhooks:
            false
        default: true
        }
    }

    /// True if the kind has a `scale` subresource for its replicas.
    var hasScale: Bool {
        switch self {
        case .deployment, .replicaSet, .statefulSet, .replicationController: true
        default: false
        }
    }

    /// The resource's name in error messages, such as `leases.coordination.k8s.io`.
    var qualifiedPlural: String { group.isEmpty ? plural : "\(plural).\(group)" }
    /// The kind's name in error messages, such as `Lease.coordination.k8s.io`.
    var qualifiedKind: String { group.isEmpty ? rawValue : "\(rawValue).\(group)" }
}

/// The namespace and name of an object. The namespace is empty for cluster-scoped kinds.
package struct ObjectKey: Hashable, Comparable, Sendable, CustomStringConvertible {
    package var namespace: String
    package var name: String

    package init(namespace: String = "", name: String) {
        self.namespace = namespace
        self.name = name
    }

    package var description: String { namespace.isEmpty ? name : "\(namespace)/\(name)" }

    package static func < (left: ObjectKey, right: ObjectKey) -> Bool {
        (left.namespace, left.name) < (right.namespace, right.name)
    }
}
