/// An object to create in the fake cluster, with its kind.
package struct FakeAPIObject: Sendable {
    package var kind: ResourceKind
    package var value: FakeAPIJSONValue

    package init(kind: ResourceKind, value: FakeAPIJSONValue) {
        self.kind = kind
        self.value = value
    }
}

/// The pod template of a fake workload, such as a Deployment or a Job.
package struct FakePodTemplate: Sendable {
    package var cpu: String
    package var memory: String
    package var grace: Int
    package var labels: [String: String]
    package var annotations: [String: String]
    /// Further fields of the pod's spec.
    package var spec: FakeAPIJSONValue

    package init(
        cpu: String = "100m",
        memory: String = "128Mi",
        grace: Int = 30,
        labels: [String: String] = [:],
        annotations: [String: String] = [:],
        spec: FakeAPIJSONValue = [:]
    ) {
        (self.cpu, self.memory, self.grace) = (cpu, memory, grace)
        (self.labels, self.annotations, self.spec) = (labels, annotations, spec)
    }

    /// Returns a pod spec with required anti-affinity between the pods of an app.
    package static func antiAffinity(app: String, topologyKey: String = "kubernetes.io/hostname") -> FakeAPIJSONValue {
        [
            "affinity": [
                "podAntiAffinity": [
                    "requiredDuringSchedulingIgnoredDuringExecution": [
                        [
                            "labelSelector": ["matchLabels": ["app.kubernetes.io/name": .string(app)]],
                            "topologyKey": .string(topologyKey),
                        ]
                    ]
                ]
            ]
        ]
    }

    func template(app: String) -> FakeAPIJSONValue {
        var metadata: FakeAPIJSONValue = [
            "labels": FakeAPIJSONValue(labels.merging(["app.kubernetes.io/name": app]) { own, _ in own })
        ]
        if !annotations.isEmpty { metadata["annotations"] = FakeAPIJSONValue(annotations) }
        var spec: FakeAPIJSONValue = [
            "containers": [
                [
                    "name": .string(app), "image": .string("registry.example.com/\(app):1.4.2"),
                    "resources": [
                        "limits": ["memory": .string(memory)],
                        "requests": ["cpu": .string(cpu), "memory": .string(memory)],
                    ],
                ]
            ],
            "terminationGracePeriodSeconds": FakeAPIJSONValue(grace),
        ]
        for member in self.spec.object?.members ?? [] { spec[member.key] = member.value }
        return ["metadata": metadata, "spec": spec]
    }
}

extension FakeAPIObject {
    /// The IP address of all fake nodes in a cluster where Evenkeel does not use SSH.
    package static let sharedAddress = "127.0.0.1"

    /// Builds a Ready node. Its zone and host name become labels.
    package static func node(
        name: String,
        zone: String? = nil,
        cpu: String = "4",
        memory: String = "16Gi",
        pods: Int = 110,
        labels: [String: String] = [:],
        taints: [FakeAPIJSONValue] = [],
        address: String = FakeAPIObject.sharedAddress,
        version: String = "v1.35.4"
    ) -> FakeAPIObject {
        var all = ["kubernetes.io/hostname": name, "kubernetes.io/os": "linux", "kubernetes.io/arch": "amd64"]
        all["topology.kubernetes.io/zone"] = zone
        all.merge(labels) { $1 }
        let capacity: FakeAPIJSONValue = [
            "cpu": .string(cpu), "ephemeral-storage": "100Gi", "memory": .string(memory), "pods": .string(String(pods)),
        ]
        return FakeAPIObject(
            kind: .node,
            value: [
                "metadata": ["name": .string(name), "labels": FakeAPIJSONValue(all)],
                "spec": taints.isEmpty ? [:] : ["taints": .array(taints)],
                "status": [
                    "capacity": capacity, "allocatable": capacity,
                    "addresses": [
                        ["type": "InternalIP", "address": .string(address)],
                        ["type": "Hostname", "address": .string(name)],
                    ],
                    "daemonEndpoints": ["kubeletEndpoint": ["Port": 10250]],
                    "nodeInfo": [
                        "kernelVersion": "6.1.0-29-amd64", "osImage": "Debian GNU/Linux 12 (bookworm)",
                        "containerRuntimeVersion": "containerd://1.7.24", "kubeletVersion": .string(version),
                        "operatingSystem": "linux", "architecture": "amd64",
                    ],
                ],
            ]
        )
    }

    package static func deployment(
        _ namespace: String,
        _ app: String,
        replicas: Int,
        pod: FakePodTemplate = FakePodTemplate()
    )
        -> FakeAPIObject
    {
        workload(.deployment, namespace, app, pod, ["replicas": FakeAPIJSONValue(replicas)])
    }

    package static func statefulSet(
        _ namespace: String,
        _ app: String,
        replicas: Int,
        parallel: Bool = false,
        pod: FakePodTemplate = FakePodTemplate()
    ) -> FakeAPIObject {
        workload(
            .statefulSet,
            namespace,
            app,
            pod,
            [
                "replicas": FakeAPIJSONValue(replicas), "serviceName": .string(app),
                "podManagementPolicy": parallel ? "Parallel" : "OrderedReady",
            ]
        )
    }

    package static func daemonSet(
        _ namespace: String,
        _ app: String,
        pod: FakePodTemplate = FakePodTemplate()
    )
        -> FakeAPIObject
    {
        workload(.daemonSet, namespace, app, pod, [:])
    }

    /// Builds a Job whose pods each run for `seconds`.
    package static func job(
        _ namespace: String,
        _ app: String,
        completions: Int = 1,
        parallelism: Int = 1,
        seconds: Int,
        pod: FakePodTemplate = FakePodTemplate()
    ) -> FakeAPIObject {
        var pod = pod
        pod.annotations[FakePodLifecycleAnnotations.runSeconds] = String(seconds)
        pod.spec["restartPolicy"] = "Never"
        return workload(
            .job,
            namespace,
            app,
            pod,
            [
                "completions": FakeAPIJSONValue(completions), "parallelism": FakeAPIJSONValue(parallelism),
                "backoffLimit": 6,
            ]
        )
    }

    /// Builds a PDB for an app's pods. `minAvailable` and `maxUnavailable` are written as in the API: `2` or `25%`.
    package static func budget(
        _ namespace: String,
        _ app: String,
        minAvailable: FakeAPIJSONValue? = nil,
        maxUnavailable: FakeAPIJSONValue? = nil,
        unhealthyPodEvictionPolicy: String? = nil,
        name: String? = nil
    ) -> FakeAPIObject {
        var spec: FakeAPIJSONValue = ["selector": ["matchLabels": ["app.kubernetes.io/name": .string(app)]]]
        spec["minAvailable"] = minAvailable
        spec["maxUnavailable"] = maxUnavailable
        spec["unhealthyPodEvictionPolicy"] = unhealthyPodEvictionPolicy.map { .string($0) }
        return FakeAPIObject(
            kind: .budget,
            value: [
                "metadata": ["name": .string(name ?? app), "namespace": .string(namespace)], "spec": spec,
                "status": [
                    "disruptionsAllowed": 0, "currentHealthy": 0, "desiredHealthy": 0, "expectedPods": 0,
                ],
            ]
        )
    }

    private static func workload(
        _ kind: ResourceKind,
        _ namespace: String,
        _ app: String,
        _ pod: FakePodTemplate,
        _ spec: FakeAPIJSONValue
    ) -> FakeAPIObject {
        var spec = spec
        if kind != .job { spec["selector"] = ["matchLabels": ["app.kubernetes.io/name": .string(app)]] }
        spec["template"] = pod.template(app: app)
        return FakeAPIObject(
            kind: kind,
            value: [
                "metadata": [
                    "name": .string(app), "namespace": .string(namespace),
                    "labels": ["app.kubernetes.io/name": .string(app)],
                ],
                "spec": spec, "status": [:],
            ]
        )
    }
}
