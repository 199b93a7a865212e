/// Adds objects to the fake cluster directly, without an API request.
extension FakeKubernetes {
    /// Creates an object, and its namespace if necessary, and fills in missing fields. Nodes become Ready, and pods are
    /// scheduled and started.
    @discardableResult
    package mutating func create(_ object: FakeAPIObject) -> ObjectKey {
        var value = object.value
        if object.kind.isNamespaced { ensureNamespace(value["metadata", "namespace"]?.string ?? "default") }
        if object.kind == .node { completeNode(&value) }
        if object.kind == .pod { value = defaulted(pod: value) }
        // Keep `insert` in its own statement. As an argument of `key(of:_:)`, it would make Swift copy the whole
        // cluster.
        let stored = insert(object.kind, value)
        let objectKey = key(of: object.kind, stored)
        if object.kind == .pod, pods[objectKey]?.isTerminating == true {
            stopContainers(objectKey, grace: value["metadata", "deletionGracePeriodSeconds"]?.integer ?? 30)
        }
        return objectKey
    }

    /// Creates an object from its full JSON. Returns nil if the fake cluster does not store its `kind`.
    @discardableResult
    package mutating func create(_ object: FakeAPIJSONValue) -> ObjectKey? {
        guard let kind = object["kind"]?.string.flatMap(ResourceKind.init) else { return nil }
        return create(FakeAPIObject(kind: kind, value: object))
    }

    package mutating func create(_ objects: [FakeAPIObject]) {
        for object in objects { create(object) }
    }

    /// Creates the mirror pod of a static pod on `node`.
    package mutating func createStaticPod(_ namespace: String, component: String, node: String, cpu: String = "100m") {
        let nodeUID = store[.node, ObjectKey(name: node)]?["metadata", "uid"] ?? ""
        let template = FakePodTemplate(
            cpu: cpu,
            memory: "256Mi",
            labels: ["component": component, "tier": "control-plane"],
            spec: [
                "priority": 2_000_001_000, "hostNetwork": true,
                "tolerations": [["operator": "Exists", "effect": "NoExecute"]],
            ]
        ).template(app: component)
        var pod = defaulted(pod: template)
        pod["metadata", "name"] = .string("\(component)-\(node)")
        pod["metadata", "namespace"] = .string(namespace)
        pod["metadata", "annotations"] = [
            "kubernetes.io/config.mirror": .string(FakeKubernetes.templateHash(template)),
            "kubernetes.io/config.source": "file",
        ]
        pod["metadata", "ownerReferences"] = [
            ["apiVersion": "v1", "kind": "Node", "name": .string(node), "uid": nodeUID, "controller": true]
        ]
        pod["spec", "nodeName"] = .string(node)
        pod["status", "phase"] = "Running"
        pod.setCondition("PodScheduled", "True", at: now)
        pod.setReady(true, at: now)
        pod.setContainers(running: now, ready: true)
        ensureNamespace(namespace)
        insert(.pod, pod)
    }

    /// Fills in a missing machine ID, system UUID or boot ID. If the node has its own IP address, the two IDs are
    /// derived from it.
    private mutating func completeIdentity(_ node: inout FakeAPIJSONValue) {
        let drawn = (machineID: random.uuid().filter { $0 != "-" }, systemUUID: random.uuid(), bootID: random.uuid())
        let address = node.internalAddress.flatMap { $0 == FakeAPIObject.sharedAddress ? nil : $0 }
        let known = address.map(FakeMachineIdentity.init(address:))
        for (key, value) in [
            ("machineID", known?.machineID ?? drawn.machineID), ("systemUUID", drawn.systemUUID),
            ("bootID", known?.bootID ?? drawn.bootID),
        ] where node["status", "nodeInfo", key] == nil {
            node["status", "nodeInfo", key] = .string(value)
        }
    }

    private mutating func completeNode(_ node: inout FakeAPIJSONValue) {
        completeIdentity(&node)
        for (type, reason) in [
            ("MemoryPressure", "KubeletHasSufficientMemory"), ("DiskPressure", "KubeletHasNoDiskPressure"),
            ("PIDPressure", "KubeletHasSufficientPID"),
        ] where node.condition(type) == nil {
            node.setCondition(type, "False", at: now, ["reason": .string(reason)])
        }
        guard node.condition("Ready") == nil else { return }
        node.setCondition(
            "Ready",
            "True",
            at: now,
            ["reason": "KubeletReady", "message": "kubelet is posting ready status"]
        )
        node.setHeartbeat(now)
    }
}
