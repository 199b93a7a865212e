import ClusterModel

/// Writes to the store. These methods maintain the metadata and the indexes, and notify the controllers.
extension FakeKubernetes {
    mutating func ensureNamespace(_ name: String) {
        let key = ObjectKey(name: name)
        guard store[.namespace, key] == nil else { return }
        insert(
            .namespace,
            [
                "metadata": ["name": .string(name), "labels": ["kubernetes.io/metadata.name": .string(name)]],
                "spec": ["finalizers": ["kubernetes"]],
                "status": ["phase": "Active"],
            ]
        )
    }

    /// Stores a new object under the name in its metadata. Adds a UID, a creation time and a generation if they are
    /// missing.
    @discardableResult
    mutating func insert(_ kind: ResourceKind, _ object: FakeAPIJSONValue) -> FakeAPIJSONValue {
        let (key, stored) = prepared(kind, object)
        return write(kind, key, stored)
    }

    /// Returns the key and object that ``insert(_:_:)`` would store.
    mutating func prepared(
        _ kind: ResourceKind,
        _ object: FakeAPIJSONValue
    ) -> (key: ObjectKey, object: FakeAPIJSONValue) {
        var object = object
        var metadata: FakeAPIJSONValue = [:]
        let original = object["metadata"] ?? [:]
        metadata["name"] = original["name"]
        metadata["generateName"] = original["generateName"]
        if kind.isNamespaced { metadata["namespace"] = original["namespace"] ?? "default" }
        metadata["uid"] = original["uid"] ?? .string(random.uuid())
        metadata["resourceVersion"] = ""
        if kind.hasGeneration { metadata["generation"] = original["generation"] ?? 1 }
        metadata["creationTimestamp"] = original["creationTimestamp"] ?? .string(now.rfc3339)
        for member in original.object?.members ?? [] where metadata[member.key] == nil && !member.value.isNull {
            metadata[member.key] = member.value
        }
        object["kind"] = nil
        object["apiVersion"] = nil
        object["metadata"] = nil
        object = .object(
            JSONObject([("metadata", metadata)] + (object.object?.members ?? []).map { ($0.key, $0.value) })
        )
        return (key(of: kind, object), object)
    }

    func key(of kind: ResourceKind, _ object: FakeAPIJSONValue) -> ObjectKey {
        ObjectKey(
            namespace: kind.isNamespaced ? object["metadata", "namespace"]?.string ?? "default" : "",
            name: object["metadata", "name"]?.string ?? ""
        )
    }

    /// Stores an object's new state. If nothing changed, nothing is written and the resourceVersion stays the same.
    @discardableResult
    mutating func write(_ kind: ResourceKind, _ key: ObjectKey, _ object: FakeAPIJSONValue) -> FakeAPIJSONValue {
        var object = object
        if let old = store[kind, key] {
            object["metadata", "resourceVersion"] = old["metadata", "resourceVersion"]
            if object == old { return old }
            if kind.hasGeneration, object["spec"] != old["spec"], old["metadata", "deletionTimestamp"] == nil {
                object["metadata", "generation"] = FakeAPIJSONValue((old["metadata", "generation"]?.integer ?? 0) + 1)
            }
        }
        let change = store.put(kind, key, object)
        react(to: change)
        return change.object
    }

    mutating func erase(_ kind: ResourceKind, _ key: ObjectKey) {
        guard let change = store.remove(kind, key) else { return }
        react(to: change)
    }

    /// Modifies an object, if it still exists.
    mutating func update(_ kind: ResourceKind, _ key: ObjectKey, _ body: (inout FakeAPIJSONValue) -> Void) {
        guard var object = store[kind, key] else { return }
        body(&object)
        write(kind, key, object)
    }
}

extension FakeKubernetes {
    private mutating func react(to change: FakeStoreChange) {
        switch change.kind {
        case .pod: podChanged(change)
        case .node: nodeChanged(change)
        case .budget: budgetChanged(change)
        case .deployment, .replicaSet, .replicationController, .statefulSet, .daemonSet, .job:
            workloadChanged(change)
        case .namespace where change.object["metadata", "deletionTimestamp"] != nil && change.verb != .deleted:
            reconcile(.namespace, change.key)
        default: break
        }
    }

    private mutating func budgetChanged(_ change: FakeStoreChange) {
        guard change.verb != .deleted else {
            budgetSelectors[change.key.namespace]?[change.key] = nil
            return
        }
        budgetSelectors[change.key.namespace, default: [:]][change.key] = LabelSelector(
            json: change.object["spec", "selector"]
        )
        if change.previous?["spec"] != change.object["spec"] { reconcile(.budget, change.key) }
    }

    private mutating func workloadChanged(_ change: FakeStoreChange) {
        if change.verb == .deleted {
            collectGarbage(ownedBy: change.object["metadata", "uid"]?.string ?? "", in: change.key.namespace)
        } else {
            reconcile(change.kind, change.key)
        }
        if let owner = change.object.controller, let kind = ResourceKind(rawValue: owner.kind) {
            reconcile(kind, ObjectKey(namespace: change.key.namespace, name: owner.name))
        }
        guard change.previous?["spec", "replicas"] != change.object["spec", "replicas"] else { return }
        for budget in (budgetSelectors[change.key.namespace] ?? [:]).keys.sorted() { reconcile(.budget, budget) }
    }

    /// Deletes the objects whose controller was the deleted object `uid`, as the Kubernetes garbage collector does.
    private mutating func collectGarbage(ownedBy uid: String, in namespace: String) {
        for kind in [ResourceKind.replicaSet, .job] {
            for (key, object) in store.all(kind) where key.namespace == namespace && object.controller?.uid == uid {
                erase(kind, key)
            }
        }
        for key in pods.keys(ownedBy: uid) { deletePod(key, grace: nil) }
    }

    /// Deletes the objects of a terminating namespace, and then the namespace itself once it is empty.
    mutating func finishNamespace(_ key: ObjectKey) {
        guard store[.namespace, key]?["metadata", "deletionTimestamp"] != nil else { return }
        for kind in ResourceKind.allCases where kind.isNamespaced && kind != .pod {
            for objectKey in store.keys(kind) where objectKey.namespace == key.name { erase(kind, objectKey) }
        }
        for objectKey in pods.keys(in: key.name) { deletePod(objectKey, grace: nil) }
        if pods.keys(in: key.name).isEmpty { erase(.namespace, key) }
    }
}

extension FakeAPIJSONValue {
    /// The owner reference that is marked as the controller.
    var controller: OwnerReference? {
        for owner in self["metadata", "ownerReferences"]?.array ?? [] where owner["controller"]?.bool == true {
            return OwnerReference(
                kind: owner["kind"]?.string ?? "",
                name: owner["name"]?.string ?? "",
                uid: owner["uid"]?.string ?? ""
            )
        }
        return nil
    }

    var labels: Labels {
        Dictionary(self["metadata", "labels"]?.stringMembers.map { ($0.key, $0.value) } ?? []) { $1 }
    }
}
