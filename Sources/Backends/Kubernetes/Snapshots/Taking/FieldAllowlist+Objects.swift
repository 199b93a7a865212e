import ClusterModel
import KubernetesReleases

/// The fields that a snapshot keeps for each kind, in addition to `kind` and `apiVersion`.
extension FieldAllowlist {
    /// Returns the fields that a snapshot keeps for objects of this kind.
    ///
    /// - Parameter isIdle: true for a controller with zero replicas, whose pod spec is not needed.
    static func members(of kind: String, isIdle: Bool = false) -> [String: FieldAllowlist] {
        if let members = byKind[kind] { return members }
        return isIdle ? idleController : controller
    }

    /// The fields that a snapshot keeps if Evenkeel does not parse the object's kind. Evenkeel needs such an object
    /// only to report an old API version in its manifest.
    static let nameOnly: [String: FieldAllowlist] = ["metadata": .object(["name": .name, "namespace": .name])]

    private static let head: [String: FieldAllowlist] = [
        "name": .name, "namespace": .name, "generation": .plain, "annotations": .annotations,
        "deletionTimestamp": .plain, "deletionGracePeriodSeconds": .plain,
        "ownerReferences": .list(.object(["kind": .plain, "name": .name, "controller": .plain])),
    ]

    private static let plainHead = FieldAllowlist.object(head)
    private static let labelledHead = FieldAllowlist.object(head.merging(["labels": .labels]) { $1 })

    /// The metadata that a snapshot keeps for a node. It includes the UID: Evenkeel compares node UIDs to check that a
    /// plan belongs to a cluster.
    private static let nodeHead = FieldAllowlist.object(head.merging(["labels": .labels, "uid": .identity]) { $1 })

    private static let podHead = FieldAllowlist.object(
        head.merging(["labels": .labels, "finalizers": .list(.name)]) { $1 }
    )

    private static let template = FieldAllowlist.object(["spec": podSpec])

    private static let controller: [String: FieldAllowlist] = [
        "metadata": plainHead, "spec": .object(controllerSpec.merging(["template": template]) { $1 }),
        "status": .object([
            "currentRevision": .name, "updateRevision": .name, "failed": .plain, "failedIndexes": .plain,
            "conditions": .conditions,
        ]),
    ]

    private static let idleController = controller.merging(
        ["spec": .object(controllerSpec.merging(["template": labelsOnlyTemplate]) { $1 })]
    ) { $1 }

    private static let deployment = idleController.merging(
        ["metadata": .object(head.merging(["labels": syncLabels]) { $1 })]
    ) { $1 }

    /// The snapshot keeps the labels of Argo CD and Flux. If one of these tools manages a Deployment, Evenkeel does not
    /// move its pod by a rollout restart.
    private static let syncLabels = FieldAllowlist.object(
        Dictionary(uniqueKeysWithValues: WorkloadController.syncLabels.map { ($0, FieldAllowlist.name) })
    )

    /// For a workload that has no pods now, the snapshot keeps only the labels of the pod template. The labels show
    /// which PDBs select the workload.
    private static let labelsOnlyTemplate = FieldAllowlist.object(["metadata": .object(["labels": .labels])])

    private static let controllerSpec: [String: FieldAllowlist] = [
        "replicas": .plain, "minReadySeconds": .plain, "podManagementPolicy": .plain,
        "ordinals": .object(["start": .plain]),
        "updateStrategy": .object(["type": .plain, "rollingUpdate": .object(["partition": .plain])]),
        "strategy": .object(["type": .plain, "rollingUpdate": .object(["maxSurge": .plain, "maxUnavailable": .plain])]),
        "paused": .plain,
        "backoffLimit": .plain, "backoffLimitPerIndex": .plain, "maxFailedIndexes": .plain,
        "podFailurePolicy": .object(["rules": .list(failureRule)]),
    ]

    private static let failureRule = FieldAllowlist.object([
        "action": .plain, "onPodConditions": .list(.object(["type": .plain, "status": .plain])),
        "onExitCodes": .object(["containerName": .name, "operator": .plain, "values": .plain]),
    ])

    private static let containerLimits: [String: FieldAllowlist] = ["limits.cpu": .plain, "limits.memory": .plain]

    private static let byKind: [String: [String: FieldAllowlist]] = [
        "Pod": ["metadata": podHead, "spec": podSpec, "status": podStatus],
        "Node": ["metadata": nodeHead, "spec": nodeSpec, "status": nodeStatus],
        // The snapshot omits the pod templates of DaemonSets and Deployments. DaemonSet pods never move. A Deployment's
        // pods are created from the templates of its ReplicaSets.
        "DaemonSet": idleController, "Deployment": deployment,
        "PodDisruptionBudget": budget,
        "PersistentVolumeClaim": claim, "PersistentVolume": volume,
        "StorageClass": [
            "metadata": plainHead, "provisioner": .name, "volumeBindingMode": .plain,
            "allowedTopologies": .list(.object(["matchLabelExpressions": .list(requirement)])),
        ],
        "CSINode": ["metadata": plainHead, "spec": .object(["drivers": .list(volumeDriver)])],
        "CSIDriver": ["metadata": plainHead, "spec": .object(["storageCapacity": .plain, "attachRequired": .plain])],
        "CSIStorageCapacity": [
            "metadata": plainHead, "storageClassName": .name, "capacity": .plain, "maximumVolumeSize": .plain,
            "nodeTopology": selector,
        ],
        "ControllerRevision": [
            "metadata": plainHead, "data": .object(["spec": .object(["template": template])]),
        ],
        "Namespace": ["metadata": labelledHead],
        "Lease": ["metadata": labelledHead, "spec": .object(["holderIdentity": .leaseHolder])],
        "Endpoints": [
            "metadata": labelledHead,
            "subsets": .list(.object(["addresses": .list(.object(["ip": .name]))])),
        ],
        "EndpointSlice": ["metadata": labelledHead, "endpoints": .list(.object(["addresses": .list(.name)]))],
        "Service": [
            "metadata": plainHead, "spec": .object(["selector": .labels, "type": .plain, "externalIPs": .list(.name)]),
        ],
        "ResourceQuota": [
            "metadata": plainHead,
            "spec": .object([
                "hard": .object(
                    PodResourceQuota.resources.mapValues { _ in FieldAllowlist.plain }.merging(containerLimits) { $1 }
                )
            ]),
            "status": .object(["used": .object(containerLimits)]),
        ],
        "ValidatingWebhookConfiguration": webhooks, "MutatingWebhookConfiguration": webhooks,
        "HorizontalPodAutoscaler": [
            "metadata": plainHead, "spec": .object(["scaleTargetRef": .object(["kind": .plain, "name": .name])]),
        ],
        "VerticalPodAutoscaler": [
            "metadata": plainHead,
            "spec": .object([
                "targetRef": .object(["kind": .plain, "name": .name]), "updatePolicy": .object(["updateMode": .plain]),
            ]),
            "status": .object([
                "recommendation": .object(["containerRecommendations": .list(.object(["target": .plain]))])
            ]),
        ],
        "PodGroup": ["metadata": plainHead, "spec": .object(["disruptionMode": .plain])],
        "ResourceClaim": deviceClaim,
        "ResourceClaimTemplate": ["metadata": plainHead, "spec": .object(["spec": deviceRequests])],
        "ResourceSlice": ["metadata": plainHead, "spec": deviceSlice],
        "DeviceTaintRule": [
            "metadata": plainHead,
            "spec": .object([
                "deviceSelector": .object(["driver": .name, "pool": .name, "device": .name]),
                "taint": .object(["effect": .plain]),
            ]),
        ],
        "DeviceClass": [
            "metadata": plainHead, "spec": .object(["selectors": deviceSelectors, "extendedResourceName": .plain]),
        ],
    ]
}

// MARK: Nodes and budgets

extension FieldAllowlist {
    private static let nodeSpec = FieldAllowlist.object([
        "unschedulable": .plain, "taints": .list(.object(["key": .key, "value": .value, "effect": .plain])),
    ])

    private static let nodeStatus = FieldAllowlist.object([
        "allocatable": .plain, "capacity": .plain, "conditions": .conditions, "volumesAttached": .list(.presence),
        "declaredFeatures": .list(.plain), "addresses": .list(.object(["type": .plain, "address": .name])),
        "nodeInfo": .object([
            "kubeletVersion": .plain, "containerRuntimeVersion": .plain, "osImage": .plain, "kernelVersion": .plain,
        ]),
    ])

    private static let budget: [String: FieldAllowlist] = [
        "metadata": labelledHead,
        "spec": .object([
            "selector": selector, "minAvailable": .plain, "maxUnavailable": .plain,
            "unhealthyPodEvictionPolicy": .plain,
        ]),
        "status": .object([
            "disruptionsAllowed": .plain, "currentHealthy": .plain, "desiredHealthy": .plain, "expectedPods": .plain,
            "observedGeneration": .plain, "conditions": .conditions,
        ]),
    ]

    private static let webhooks: [String: FieldAllowlist] = [
        "metadata": plainHead,
        "webhooks": .list(
            .object([
                "name": .name, "failurePolicy": .plain,
                "clientConfig": .object(["service": .object(["name": .name, "namespace": .name])]),
                "rules": .list(
                    .object([
                        "apiGroups": .list(.name), "operations": .list(.plain), "resources": .list(.name),
                        "scope": .plain,
                    ])
                ),
                "namespaceSelector": selector, "objectSelector": selector,
                "matchConditions": .list(.object(["name": .name])),
            ])
        ),
    ]
}

// MARK: Volumes and devices

extension FieldAllowlist {
    private static let claim: [String: FieldAllowlist] = [
        "metadata": plainHead,
        "spec": .object([
            "volumeName": .name, "storageClassName": .name, "accessModes": .list(.plain),
            "resources": .object(["requests": .object(["storage": .plain])]),
        ]),
        "status": .object(["phase": .plain]),
    ]

    private static let volume: [String: FieldAllowlist] = {
        var spec: [String: FieldAllowlist] = [
            "accessModes": .list(.plain), "nodeAffinity": .object(["required": nodeSelector]),
            "csi": .object([
                "driver": .name,
                "volumeAttributes": .object(["numberOfReplicas": .plain, "dataLocality": .plain, "server": .name]),
            ]),
        ]
        let kinds =
            ["local", "hostPath", "nfs"] + InTreeVolumes.fields.map(\.field) + ReleaseChangeTable.kubernetes.volumeKinds
        for kind in kinds { spec[kind] = .presence }
        spec["nfs"] = .object(["server": .name])
        return ["metadata": labelledHead, "spec": .object(spec)]
    }()

    private static let volumeDriver = FieldAllowlist.object([
        "name": .name, "allocatable": .object(["count": .plain]), "topologyKeys": .list(.key),
    ])

    private static let deviceSelectors = FieldAllowlist.list(.object(["cel": .object(["expression": .expression])]))

    private static let deviceRequest: [String: FieldAllowlist] = [
        "name": .name, "deviceClassName": .name, "selectors": deviceSelectors, "count": .plain,
        "allocationMode": .plain, "adminAccess": .plain, "firstAvailable": .presence, "capacity": .presence,
    ]

    private static let deviceRequests = FieldAllowlist.object([
        "devices": .object([
            "requests": .list(.object(deviceRequest.merging(["exactly": .object(deviceRequest)]) { $1 })),
            "constraints": .list(.presence),
        ])
    ])

    private static let deviceClaim: [String: FieldAllowlist] = [
        "metadata": plainHead, "spec": deviceRequests,
        "status": .object(["allocation": .object(["devices": .object(["results": .list(allocated)])])]),
    ]

    private static let allocated = FieldAllowlist.object([
        "request": .name, "driver": .name, "pool": .name, "device": .name, "adminAccess": .plain,
    ])

    private static let device: [String: FieldAllowlist] = [
        "name": .name, "nodeName": .name, "capacity": .attributes(.plain),
        "attributes": .attributes(.object(["string": .name, "version": .plain, "int": .plain, "bool": .plain])),
        "consumesCounters": .list(.presence), "allowMultipleAllocations": .plain,
        "taints": .list(.object(["effect": .plain])),
    ]

    private static let deviceSlice = FieldAllowlist.object([
        "driver": .name, "nodeName": .name, "pool": .object(["name": .name, "generation": .plain]),
        "devices": .list(.object(device.merging(["basic": .object(device)]) { $1 })),
    ])
}
