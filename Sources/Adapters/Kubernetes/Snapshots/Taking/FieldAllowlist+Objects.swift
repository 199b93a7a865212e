import ClusterModel
import KubernetesReleases

/// The fields that a snapshot keeps for each kind, in addition to `kind` and `apiVersion`.
extension FieldAllowlist {
    /// Returns the fields that a snapshot keeps for this kind. A controller that is scaled to zero needs no pod spec.
    static func members(of kind: String, isScaledToZero: Bool = false) -> [String: FieldAllowlist] {
        if let members = byKind[kind] { return members }
        if NodePolicyKind.all.contains(where: { $0.type.kind == kind }) { return nodePolicy }
        return isScaledToZero ? idleController : controller
    }

    /// The fields to keep for kinds that Evenkeel does not parse. The name and namespace are enough to report an object
    /// with an old API version.
    static let nameOnly: [String: FieldAllowlist] = ["metadata": .object(["name": .name, "namespace": .name])]

    private static let head: [String: FieldAllowlist] = [
        "name": .name, "namespace": .name, "generation": .verbatim, "annotations": .annotations,
        "deletionTimestamp": .verbatim, "deletionGracePeriodSeconds": .verbatim,
        "ownerReferences": .list(.object(["kind": .verbatim, "name": .name, "controller": .verbatim])),
    ]

    private static let plainHead = FieldAllowlist.object(head)
    private static let labelledHead = FieldAllowlist.object(head.merging(["labels": .labels]) { $1 })

    /// Includes the UID, which shows whether a plan belongs to a cluster.
    private static let nodeMetadata = FieldAllowlist.object(
        head.merging(["labels": .labels, "uid": .clusterUID]) { $1 }
    )

    private static let podHead = FieldAllowlist.object(
        head.merging(["labels": .labels, "finalizers": .list(.name)]) { $1 }
    )

    private static let template = FieldAllowlist.object(["spec": podSpec])

    private static let controller: [String: FieldAllowlist] = [
        "metadata": plainHead, "spec": .object(controllerSpec.merging(["template": template]) { $1 }),
        "status": .object([
            "currentRevision": .name, "updateRevision": .name, "failed": .verbatim, "failedIndexes": .verbatim,
            "conditions": .conditions,
        ]),
    ]

    private static let idleController = controller.merging(
        ["spec": .object(controllerSpec.merging(["template": labelsOnlyTemplate]) { $1 })]
    ) { $1 }

    /// For a workload that has no pods now, the snapshot keeps only the labels of the pod template. The labels show
    /// which PDBs select the workload.
    private static let labelsOnlyTemplate = FieldAllowlist.object(["metadata": .object(["labels": .labels])])

    private static let jobSet: [String: FieldAllowlist] = [
        "metadata": plainHead, "status": .object(["restarts": .verbatim, "restartsCountTowardsMax": .verbatim]),
        "spec": .object(["failurePolicy": .object(["maxRestarts": .verbatim, "rules": .list(jobSetRule)])]),
    ]

    private static let virtualMachine: [String: FieldAllowlist] = {
        let kinds = VirtualMachineInstance.ephemeralDisks + VirtualMachineInstance.persistentDisks
        let disk = Dictionary(uniqueKeysWithValues: kinds.map { ($0, FieldAllowlist.presence) } + [("name", .name)])
        return [
            "metadata": plainHead, "spec": .object(["evictionStrategy": .verbatim, "volumes": .list(.object(disk))]),
            "status": .object(["conditions": .conditions]),
        ]
    }()

    private static let nodePolicy: [String: FieldAllowlist] = [
        "metadata": plainHead,
        "spec": .object([
            "selector": selector, "egressGateway": .object(["nodeSelector": selector]), "pauseRequests": .list(.name),
            "unhealthyConditions": .list(.object(["type": .verbatim])),
        ]),
    ]

    private static let jobSetRule = FieldAllowlist.object([
        "action": .verbatim, "onJobFailureReasons": .verbatim, "targetReplicatedJobs": .list(.name),
        "onJobFailureMessagePatterns": .list(.name),
    ])

    private static let controllerSpec: [String: FieldAllowlist] = [
        "replicas": .verbatim, "minReadySeconds": .verbatim, "podManagementPolicy": .verbatim,
        "ordinals": .object(["start": .verbatim]),
        "updateStrategy": .object(["type": .verbatim, "rollingUpdate": .object(["partition": .verbatim])]),
        "strategy": .object([
            "type": .verbatim, "rollingUpdate": .object(["maxSurge": .verbatim, "maxUnavailable": .verbatim]),
        ]),
        "backoffLimit": .verbatim, "backoffLimitPerIndex": .verbatim, "maxFailedIndexes": .verbatim,
        "podFailurePolicy": .object(["rules": .list(failureRule)]),
    ]

    private static let failureRule = FieldAllowlist.object([
        "action": .verbatim, "onPodConditions": .list(.object(["type": .verbatim, "status": .verbatim])),
        "onExitCodes": .object(["containerName": .name, "operator": .verbatim, "values": .verbatim]),
    ])

    private static let containerLimits: [String: FieldAllowlist] = [
        "limits.cpu": .verbatim, "limits.memory": .verbatim,
    ]

    private static let byKind: [String: [String: FieldAllowlist]] = [
        "Pod": [
            "metadata": podHead, "spec": podSpec, "status": podStatus,
            SystemPodDetails.apiServerKey: .name, SystemPodDetails.dataFolderKey: .name,
            PodStopTime.snapshotKey: .verbatim,
        ],
        "Node": ["metadata": nodeMetadata, "spec": nodeSpec, "status": nodeStatus],
        // The snapshot needs no pod templates of DaemonSets and Deployments. DaemonSet pods never move, and a
        // Deployment's ReplicaSets have their own templates.
        "DaemonSet": idleController, "Deployment": idleController,
        "PodDisruptionBudget": budget,
        "PersistentVolumeClaim": claim, "PersistentVolume": volume,
        "StorageClass": [
            "metadata": plainHead, "provisioner": .name, "volumeBindingMode": .verbatim,
            "allowedTopologies": .list(.object(["matchLabelExpressions": .list(requirement)])),
            "parameters": .object(
                Dictionary(uniqueKeysWithValues: StorageClass.copiesParameters.map { ($0, FieldAllowlist.verbatim) })
            ),
        ],
        "CSINode": ["metadata": plainHead, "spec": .object(["drivers": .list(volumeDriver)])],
        "CSIDriver": [
            "metadata": plainHead, "spec": .object(["storageCapacity": .verbatim, "attachRequired": .verbatim]),
        ],
        VolumeAttachment.kind: [
            "metadata": plainHead,
            "spec": .object(["nodeName": .name, "source": .object(["persistentVolumeName": .name])]),
            "status": .object(["attached": .verbatim, "detachError": .presence]),
        ],
        "CSIStorageCapacity": [
            "metadata": plainHead, "storageClassName": .name, "capacity": .verbatim, "maximumVolumeSize": .verbatim,
            "nodeTopology": selector,
        ],
        "ControllerRevision": [
            "metadata": plainHead, "data": .object(["spec": .object(["template": template])]),
        ],
        "Namespace": ["metadata": labelledHead],
        "Lease": [
            "metadata": labelledHead,
            "spec": .object(["holderIdentity": .leaseHolder, "leaseDurationSeconds": .verbatim]),
        ],
        "Endpoints": [
            "metadata": labelledHead,
            "subsets": .list(.object(["addresses": .list(.object(["ip": .name]))])),
        ],
        "EndpointSlice": ["metadata": labelledHead, "endpoints": .list(.object(["addresses": .list(.name)]))],
        "Service": service, "Ingress": ingress,
        "ResourceQuota": [
            "metadata": plainHead,
            "spec": .object([
                "hard": .object(
                    PodResourceQuota.resourceNamesByKey.mapValues { _ in FieldAllowlist.verbatim }.merging(
                        containerLimits
                    ) { $1 }
                )
            ]),
            "status": .object(["used": .object(containerLimits)]),
        ],
        "ValidatingWebhookConfiguration": webhooks, "MutatingWebhookConfiguration": webhooks,
        "HorizontalPodAutoscaler": [
            "metadata": plainHead, "spec": .object(["scaleTargetRef": .object(["kind": .verbatim, "name": .name])]),
        ],
        "VerticalPodAutoscaler": [
            "metadata": plainHead,
            "spec": .object([
                "targetRef": .object(["kind": .verbatim, "name": .name]),
                "updatePolicy": .object(["updateMode": .verbatim]),
            ]),
            "status": .object([
                "recommendation": .object(["containerRecommendations": .list(.object(["target": .verbatim]))])
            ]),
        ],
        "PodGroup": ["metadata": plainHead, "spec": .object(["disruptionMode": .verbatim])],
        "JobSet": jobSet, VirtualMachineInstance.kind: virtualMachine,
        "ResourceClaim": deviceClaim,
        "ResourceClaimTemplate": ["metadata": plainHead, "spec": .object(["spec": deviceRequests])],
        "ResourceSlice": ["metadata": plainHead, "spec": deviceSlice],
        "DeviceTaintRule": [
            "metadata": plainHead,
            "spec": .object([
                "deviceSelector": .object(["driver": .name, "pool": .name, "device": .name]),
                "taint": .object(["effect": .verbatim]),
            ]),
        ],
        "DeviceClass": [
            "metadata": plainHead, "spec": .object(["selectors": deviceSelectors, "extendedResourceName": .verbatim]),
        ],
    ]
}

// MARK: Services and Ingresses

extension FieldAllowlist {
    private static let service: [String: FieldAllowlist] = [
        "metadata": plainHead,
        "spec": .object([
            "selector": .labels, "type": .verbatim, "externalIPs": .list(.name), "clusterIP": .name,
            "clusterIPs": .list(.name), "externalTrafficPolicy": .verbatim,
            "ports": .list(.object(["port": .verbatim, "nodePort": .verbatim])),
        ]),
        "status": .object(["loadBalancer": .object(["ingress": .list(.object(["ip": .name, "hostname": .name]))])]),
    ]

    private static let ingress: [String: FieldAllowlist] = [
        "metadata": plainHead,
        "spec": .object(["rules": .list(.object(["host": .name, "http": .object(["paths": .list(ingressPath)])]))]),
    ]

    private static let ingressPath = FieldAllowlist.object([
        "path": .name, "backend": .object(["service": .object(["name": .name])]),
    ])
}

// MARK: Nodes and budgets

extension FieldAllowlist {
    private static let nodeSpec = FieldAllowlist.object([
        "unschedulable": .verbatim, "taints": .list(.object(["key": .key, "value": .value, "effect": .verbatim])),
    ])

    private static let nodeStatus = FieldAllowlist.object([
        "allocatable": .verbatim, "capacity": .verbatim, "conditions": .conditions, "volumesAttached": .list(.presence),
        "declaredFeatures": .list(.verbatim), "addresses": .list(.object(["type": .verbatim, "address": .name])),
        "nodeInfo": .object([
            "kubeletVersion": .verbatim, "containerRuntimeVersion": .verbatim, "osImage": .verbatim,
            "kernelVersion": .verbatim,
        ]),
    ])

    private static let budget: [String: FieldAllowlist] = [
        "metadata": labelledHead,
        "spec": .object([
            "selector": selector, "minAvailable": .verbatim, "maxUnavailable": .verbatim,
            "unhealthyPodEvictionPolicy": .verbatim,
        ]),
        "status": .object([
            "disruptionsAllowed": .verbatim, "currentHealthy": .verbatim, "desiredHealthy": .verbatim,
            "expectedPods": .verbatim,
            "observedGeneration": .verbatim, "conditions": .conditions,
        ]),
    ]

    private static let webhooks: [String: FieldAllowlist] = [
        "metadata": plainHead,
        "webhooks": .list(
            .object([
                "name": .name, "failurePolicy": .verbatim,
                "clientConfig": .object(["service": .object(["name": .name, "namespace": .name])]),
                "rules": .list(
                    .object([
                        "apiGroups": .list(.name), "operations": .list(.verbatim), "resources": .list(.name),
                        "scope": .verbatim,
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
            "volumeName": .name, "storageClassName": .name, "accessModes": .list(.verbatim),
            "resources": .object(["requests": .object(["storage": .verbatim])]),
        ]),
        "status": .object(["phase": .verbatim]),
    ]

    private static let volume: [String: FieldAllowlist] = {
        var spec: [String: FieldAllowlist] = [
            "accessModes": .list(.verbatim), "nodeAffinity": .object(["required": nodeSelector]),
            "csi": .object([
                "driver": .name,
                "volumeAttributes": .object(
                    VolumeServerAddress.allowlist.merging(["numberOfReplicas": .verbatim, "dataLocality": .verbatim]) {
                        $1
                    }
                ),
            ]),
        ]
        let kinds =
            ["local", "hostPath", "nfs"] + InTreeVolumes.fields.map(\.field)
            + KubernetesBreakingChangeTable.kubernetes.volumeKinds
        for kind in kinds { spec[kind] = .presence }
        spec["nfs"] = .object(["server": .name])
        spec["iscsi"] = .object(["targetPortal": .name])
        return ["metadata": labelledHead, "spec": .object(spec), "status": .object(["phase": .verbatim])]
    }()

    private static let volumeDriver = FieldAllowlist.object([
        "name": .name, "allocatable": .object(["count": .verbatim]), "topologyKeys": .list(.key),
    ])

    private static let deviceSelectors = FieldAllowlist.list(.object(["cel": .object(["expression": .expression])]))

    private static let deviceRequest: [String: FieldAllowlist] = [
        "name": .name, "deviceClassName": .name, "selectors": deviceSelectors, "count": .verbatim,
        "allocationMode": .verbatim, "adminAccess": .verbatim, "firstAvailable": .presence, "capacity": .presence,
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
        "request": .name, "driver": .name, "pool": .name, "device": .name, "adminAccess": .verbatim,
    ])

    private static let device: [String: FieldAllowlist] = [
        "name": .name, "nodeName": .name, "capacity": .attributes(.verbatim),
        "attributes": .attributes(
            .object(["string": .name, "version": .verbatim, "int": .verbatim, "bool": .verbatim])
        ),
        "consumesCounters": .list(.presence), "allowMultipleAllocations": .verbatim,
        "taints": .list(.object(["effect": .verbatim])),
    ]

    private static let deviceSlice = FieldAllowlist.object([
        "driver": .name, "nodeName": .name, "pool": .object(["name": .name, "generation": .verbatim]),
        "devices": .list(.object(device.merging(["basic": .object(device)]) { $1 })),
    ])
}
