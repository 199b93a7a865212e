import Simulation

/// Builders for objects. An `id` is `NAMESPACE/NAME` or only a name. An owner is `KIND/NAME`. Given fields replace the
/// defaults.
extension TestCluster {
    private static let versions: [String: [String]] = [
        "apps/v1": ["Deployment", "ReplicaSet", "StatefulSet", "DaemonSet", "ControllerRevision"],
        "batch/v1": ["Job"], "policy/v1": ["PodDisruptionBudget"],
        "storage.k8s.io/v1": ["StorageClass", "CSINode", "CSIDriver", "CSIStorageCapacity"],
        "admissionregistration.k8s.io/v1": ["MutatingWebhookConfiguration", "ValidatingWebhookConfiguration"],
    ]

    /// Adds any object. `fields` are its fields other than `apiVersion`, `kind` and `metadata`.
    func object(
        _ kind: String,
        _ id: String,
        api: String? = nil,
        metadata: FakeAPIJSONValue = [:],
        _ fields: FakeAPIJSONValue = [:]
    ) -> TestCluster {
        let version = api ?? Self.versions.first { $0.value.contains(kind) }?.key ?? "v1"
        var object: FakeAPIJSONValue = ["apiVersion": .string(version), "kind": .string(kind), "metadata": metadata]
        object["metadata", "name"] = .string(id.name)
        object["metadata", "uid"] = .string("uid-\(kind)-\(id)")
        if id.contains("/") { object["metadata", "namespace"] = .string(id.qualifier) }
        return changed { $0.objects.append(object.and(fields)) }
    }

    /// Adds Ready nodes, by default with 4 cores and 16 GiB.
    func nodes(
        _ names: [String],
        labels: [String: String] = [:],
        annotations: [String: String] = [:],
        version: String = "v1.35.4",
        cpu: String = "4",
        spec: FakeAPIJSONValue = [:],
        status: FakeAPIJSONValue = [:]
    ) -> TestCluster {
        let defaults: FakeAPIJSONValue = [
            "allocatable": ["cpu": .string(cpu), "memory": "16Gi", "pods": "110"],
            "conditions": [SpecBuilder.ready("True")],
            "nodeInfo": ["kubeletVersion": .string(version), "operatingSystem": "linux", "architecture": "amd64"],
        ]
        return each(names) { situation, name in
            let own = FakeAPIJSONValue([
                TestLabels.host: name, TestLabels.system: "linux", "kubernetes.io/arch": "amd64",
            ])
            let metadata: FakeAPIJSONValue = [
                "labels": own.and(FakeAPIJSONValue(labels)), "annotations": FakeAPIJSONValue(annotations),
            ]
            return situation.object("Node", name, metadata: metadata, ["spec": spec, "status": defaults.and(status)])
        }
    }

    /// Adds a running pod. By default, `shop/web-1` belongs to the ReplicaSet `web` and has the label `app=web`.
    ///
    /// - Parameters:
    ///   - owner: `KIND/NAME` or only a kind; nil for a pod without an owner.
    ///   - pinned: true if the pod may run only on this node.
    func pod(
        _ id: String,
        on node: String,
        of owner: String? = "ReplicaSet",
        app: String? = nil,
        cpu: String = "100m",
        ready: Bool = true,
        pinned: Bool = false,
        labels: [String: String] = [:],
        annotations: [String: String] = [:],
        spec: FakeAPIJSONValue = [:]
    ) -> TestCluster {
        let stem = id.name.lastIndex(of: "-").map { String(id.name[..<$0]) } ?? id.name
        let owner = owner.map { $0.contains("/") ? $0 : "\($0)/\(stem)" }
        let all = FakeAPIJSONValue(["app": app ?? owner?.name ?? stem]).and(FakeAPIJSONValue(labels))
        let metadata: FakeAPIJSONValue = ["labels": all, "annotations": FakeAPIJSONValue(annotations)]
        let defaults: FakeAPIJSONValue = ["nodeName": .string(node), "containers": [SpecBuilder.container(cpu: cpu)]]
        let status: FakeAPIJSONValue = [
            "phase": "Running", "conditions": [SpecBuilder.ready(ready ? "True" : "False")],
        ]
        let fields: FakeAPIJSONValue = [
            "spec": defaults.and(pinned ? SpecBuilder.pinned(to: node) : [:]).and(spec), "status": status,
        ]
        return object("Pod", id, metadata: metadata.and(SpecBuilder.owned(by: owner)), fields)
    }

    /// Adds one pod of the workload `id` on each node. StatefulSet pods are numbered from 0, all other pods from 1.
    ///
    /// - Parameter broken: the number of a pod that is not Ready.
    func pods(
        _ id: String,
        on nodes: [String],
        of kind: String = "ReplicaSet",
        cpu: String = "100m",
        broken: Int? = nil,
        pinned: Bool = false,
        labels: [String: String] = [:],
        spec: FakeAPIJSONValue = [:]
    ) -> TestCluster {
        each(zip((kind == "StatefulSet" ? 0 : 1)..., nodes)) { situation, numberedNode in
            let (id, ready) = ("\(id)-\(numberedNode.0)", numberedNode.0 != broken)
            return situation.pod(
                id,
                on: numberedNode.1,
                of: kind,
                cpu: cpu,
                ready: ready,
                pinned: pinned,
                labels: labels
            )
            .with(id.name, "spec", adding: spec)
        }
    }

    /// Adds a static pod `kube-system/NAME-NODE` on each node.
    ///
    /// - Parameter broken: the node whose pod is not Ready.
    func staticPods(
        _ name: String,
        on nodes: [String],
        broken: String? = nil,
        labels: [String: String] = [:],
        spec: FakeAPIJSONValue = [:]
    ) -> TestCluster {
        each(nodes) { situation, node in
            let (id, ready) = ("kube-system/\(name)-\(node)", node != broken)
            return situation.pod(id, on: node, of: "Node/\(node)", app: name, ready: ready, labels: labels, spec: spec)
        }
    }

    /// Adds a control-plane component as a static pod, as kubeadm runs it.
    func program(_ name: String, _ tag: String, _ arguments: [String] = [], on node: String) -> TestCluster {
        let command = SpecBuilder.list([name] + arguments)
        let container: FakeAPIJSONValue = [
            "name": "\(name)", "image": "registry.example/\(name):\(tag)", "command": command,
        ]
        return staticPods(name, on: [node], spec: ["containers": [container]])
            .with("\(name)-\(node)", "metadata.annotations", FakeAPIJSONValue(TestLabels.mirror))
    }

    /// Adds a controller whose template has the label `app` and one container, `main`.
    ///
    /// - Parameters:
    ///   - cpu: the CPU request of the template.
    ///   - manager: the owner of the controller.
    ///   - template: fields of the template's spec.
    func controller(
        _ kind: String,
        _ id: String,
        app: String? = nil,
        replicas: Int = 1,
        cpu: String = "100m",
        manager: String? = nil,
        template: FakeAPIJSONValue = [:],
        spec: FakeAPIJSONValue = [:],
        status: FakeAPIJSONValue = [:]
    ) -> TestCluster {
        let template = SpecBuilder.template(app: app ?? id.name, cpu: cpu, template)
        let defaults: FakeAPIJSONValue = ["replicas": FakeAPIJSONValue(replicas), "template": template]
        let metadata = SpecBuilder.owned(by: manager, uid: "x")
        return object(kind, id, metadata: metadata, ["spec": defaults.and(spec), "status": status])
    }

    /// Adds a controller, and one pod from its template on each node.
    func workload(
        _ id: String,
        on nodes: [String],
        of kind: String = "ReplicaSet",
        spec: FakeAPIJSONValue = [:]
    ) -> TestCluster {
        controller(kind, id, replicas: nodes.count, template: spec).pods(id, on: nodes, of: kind, spec: spec)
    }

    /// Adds a StatefulSet that has only a replica count.
    func statefulSet(_ id: String, replicas: Int) -> TestCluster {
        object("StatefulSet", id, ["spec": ["replicas": FakeAPIJSONValue(replicas)]])
    }

    /// Adds a PDB.
    ///
    /// - Parameter labels: the labels that it selects; nil selects the app with the PDB's name.
    func budget(_ id: String, _ rule: FakeAPIJSONValue, selecting labels: [String: String]? = nil) -> TestCluster {
        let selector: FakeAPIJSONValue = ["selector": ["matchLabels": FakeAPIJSONValue(labels ?? ["app": id.name])]]
        return object("PodDisruptionBudget", id, ["spec": selector.and(rule)])
    }

    /// Adds a Service that selects the app with the same name.
    func service(_ id: String, _ spec: FakeAPIJSONValue = [:]) -> TestCluster {
        let selector: FakeAPIJSONValue = ["selector": ["app": .string(id.name)]]
        return object("Service", id, ["spec": selector.and(spec)])
    }

    /// Adds a configuration with one webhook. The failure policy is `Fail` unless `fields` override it.
    ///
    /// - Parameters:
    ///   - kind: `Mutating` or `Validating`.
    ///   - service: the ID of the webhook's Service, which also names the configuration.
    ///   - request: the operation and resource that it matches, such as `CREATE pods`.
    func webhook(
        _ kind: String,
        at service: String,
        for request: String,
        _ fields: FakeAPIJSONValue = [:]
    ) -> TestCluster {
        let words = request.split(separator: " ")
        let webhook: FakeAPIJSONValue = [
            "name": "\(service.name).example",
            "rules": [["operations": ["\(words[0])"], "resources": ["\(words[1])"]]],
            "clientConfig": ["service": ["namespace": .string(service.qualifier), "name": .string(service.name)]],
        ]
        return object("\(kind)WebhookConfiguration", service.name, ["webhooks": [webhook.and(fields)]])
    }

    /// Adds a PersistentVolume.
    func volume(
        _ name: String,
        _ spec: FakeAPIJSONValue = SpecBuilder.disk(),
        mode: String? = "ReadWriteOnce"
    ) -> TestCluster {
        object("PersistentVolume", name, ["spec": spec.and(SpecBuilder.access(mode))])
    }

    /// Adds a bound PersistentVolumeClaim.
    func claim(_ id: String, to volume: String, mode: String? = nil) -> TestCluster {
        let spec = SpecBuilder.access(mode).and(["volumeName": .string(volume)])
        return object("PersistentVolumeClaim", id, ["spec": spec, "status": ["phase": "Bound"]])
    }

    /// Registers a CSI driver on these nodes.
    func driver(_ name: String, on nodes: [String], _ fields: FakeAPIJSONValue = [:]) -> TestCluster {
        each(nodes) { situation, node in
            let driver: FakeAPIJSONValue = ["name": .string(name), "nodeID": .string(node)]
            return situation.object("CSINode", node, ["spec": ["drivers": [driver.and(fields)]]])
        }
    }
}

extension String {
    /// The last part of `QUALIFIER/NAME`.
    var name: String { String(split(separator: "/").last ?? "") }
    var qualifier: String { String(prefix { $0 != "/" }) }
}
