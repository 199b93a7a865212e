import ClusterModel
import KubernetesReleases

/// The fields that a snapshot keeps of pods and pod templates.
extension FieldAllowlist {
    static let podSpec = FieldAllowlist.strict(
        [
            "nodeName": .name, "containers": .list(container), "initContainers": .list(container),
            "overhead": .verbatim,
            "resources": resources, "hostNetwork": .verbatim, "nodeSelector": .labels, "tolerations": .list(toleration),
            "terminationGracePeriodSeconds": .verbatim, "restartPolicy": .verbatim, "priority": .verbatim,
            "preemptionPolicy": .verbatim,
            "volumes": .list(volume), "affinity": affinity, "topologySpreadConstraints": .list(spread),
            "os": .object(["name": .verbatim]), "schedulerName": .name,
            "hostUsers": .verbatim, "hostPID": .verbatim, "hostIPC": .verbatim, "securityContext": securityContext,
            "schedulingGates": .list(.object(["name": .name])),
            "imagePullSecrets": .ifImageIsKept(.list(.object(["name": .name]))),
            "schedulingGroup": .object(["podGroupName": .name]),
            "workloadRef": .object(["name": .name, "podGroup": .name]),
            "resourceClaims": .list(
                .object(["name": .name, "resourceClaimName": .name, "resourceClaimTemplateName": .name])
            ),
        ],
        knowing: .podSpec
    )

    static let podStatus = FieldAllowlist.object([
        "phase": .verbatim, "nominatedNodeName": .name, "qosClass": .verbatim, "conditions": .conditions,
        "containerStatuses": .list(containerStatus), "resources": resources, "allocatedResources": .verbatim,
        "initContainerStatuses": .list(containerStatus),
        "resourceClaimStatuses": .list(.object(["name": .name, "resourceClaimName": .name])),
        "extendedResourceClaimStatus": .object(["resourceClaimName": .name]),
    ])

    private static let containerStatus = FieldAllowlist.object([
        "name": .name, "allocatedResources": .verbatim, "resources": resources,
        "state": .object(["waiting": .object(["reason": .verbatim]), "running": .object(["startedAt": .verbatim])]),
        "lastState": .object(["terminated": .object(["finishedAt": .verbatim])]),
    ])

    private static let container = FieldAllowlist.strict(
        [
            "name": .name, "restartPolicy": .verbatim, "resources": resources, "command": .etcdServersFlag,
            "args": .etcdServersFlag, "readinessProbe": .presence,
            "image": .ifImageIsKept(.image), "imagePullPolicy": .ifImageIsKept(.verbatim),
            "restartPolicyRules": .list(.object(["action": .verbatim])), "securityContext": securityContext,
            "ports": .list(
                .object(["hostPort": .verbatim, "containerPort": .verbatim, "protocol": .verbatim, "hostIP": .name])
            ),
        ],
        knowing: .container
    )

    private static let securityContext = FieldAllowlist.object([
        "privileged": .verbatim, "allowPrivilegeEscalation": .verbatim, "runAsNonRoot": .verbatim,
        "capabilities": .object(["add": .verbatim, "drop": .verbatim]), "seccompProfile": .object(["type": .verbatim]),
        "runAsUser": .verbatim, "procMount": .verbatim, "appArmorProfile": .object(["type": .verbatim]),
        "seLinuxOptions": .object(["type": .verbatim, "user": .name, "role": .name]),
        "windowsOptions": .object(["hostProcess": .verbatim]), "sysctls": .list(.object(["name": .verbatim])),
    ])

    private static let resources = FieldAllowlist.strict(
        ["requests": .amounts, "limits": .amounts],
        knowing: .resources
    )

    private static let toleration = FieldAllowlist.strict(
        ["key": .key, "operator": .verbatim, "value": .value, "effect": .verbatim, "tolerationSeconds": .verbatim],
        knowing: .toleration
    )

    private static let volume: FieldAllowlist = {
        var members: [String: FieldAllowlist] = [
            "name": .name, "emptyDir": .emptyDir(.object(["medium": .verbatim])), "ephemeral": .presence,
            "hostPath": .presence, "persistentVolumeClaim": .object(["claimName": .name]),
        ]
        for kind in KubernetesBreakingChangeTable.kubernetes.volumeKinds { members[kind] = .presence }
        for (field, disk) in InTreeVolumes.fields { members[field] = .object([disk: .name]) }
        for (kind, fields) in SingleWriterInlineVolume.kinds {
            let names = fields.map { ($0, FieldAllowlist.name) } + [("readOnly", FieldAllowlist.verbatim)]
            members[kind] = .object(Dictionary(uniqueKeysWithValues: names))
        }
        members["nfs"] = .object(["server": .name])
        members["iscsi"] = .object(["iqn": .name, "readOnly": .verbatim, "targetPortal": .name])
        members["csi"] = .object(["volumeAttributes": .object(VolumeServerAddress.allowlist)])
        return .strict(members, knowing: .volume)
    }()
}

// MARK: Selectors

extension FieldAllowlist {
    static let requirement = FieldAllowlist.object(["key": .key, "operator": .verbatim, "values": .list(.value)])

    static let selector = FieldAllowlist.object(["matchLabels": .labels, "matchExpressions": .list(requirement)])

    static let nodeSelector = FieldAllowlist.object([
        "nodeSelectorTerms": .list(
            .object([
                "matchExpressions": .list(requirement),
                "matchFields": .list(.object(["key": .verbatim, "operator": .verbatim, "values": .list(.name)])),
            ])
        )
    ])

    private static let affinity = FieldAllowlist.strict(
        [
            "nodeAffinity": required(nodeSelector), "podAffinity": required(.list(podTerm)),
            "podAntiAffinity": required(.list(podTerm)),
        ],
        knowing: .affinity
    )

    private static func required(_ shape: FieldAllowlist) -> FieldAllowlist {
        .strict(["requiredDuringSchedulingIgnoredDuringExecution": shape], knowing: .affinity)
    }

    private static let podTerm = FieldAllowlist.strict(
        [
            "labelSelector": selector, "namespaces": .list(.name), "namespaceSelector": selector, "topologyKey": .key,
            "matchLabelKeys": .list(.key), "mismatchLabelKeys": .list(.key),
        ],
        knowing: .nothing
    )

    private static let spread = FieldAllowlist.strict(
        [
            "maxSkew": .verbatim, "topologyKey": .key, "whenUnsatisfiable": .verbatim, "labelSelector": selector,
            "minDomains": .verbatim, "nodeAffinityPolicy": .verbatim, "nodeTaintsPolicy": .verbatim,
            "matchLabelKeys": .list(.key),
        ],
        knowing: .nothing
    )
}
