/// Handles create requests (POST).
extension FakeKubernetes {
    mutating func create(
        _ kind: ResourceKind,
        _ namespace: String?,
        _ request: FakeAPIRequest
    ) throws(FakeAPIStatusError) -> FakeAPIResponse {
        let (key, object) = try normalizedForCreate(kind, namespace, try Self.body(request))
        try refuseInTerminatingNamespace(key, kind)
        guard store[kind, key] == nil else { throw .alreadyExists(kind, key.name) }
        try Self.validate(kind, key, object)
        var complete = defaulted(kind, object)
        updateManagedFields(request, of: kind, old: [:], &complete)
        let isDryRun = Self.isDryRun([:], request)
        let created = isDryRun ? prepared(kind, complete).object : insert(kind, complete)
        return .json(Self.withTypeMeta(kind, apiVersion(of: kind, request), created), status: 201)
    }

    /// Fills in the object's namespace and name, and removes the fields that only the server may set.
    private mutating func normalizedForCreate(
        _ kind: ResourceKind,
        _ namespace: String?,
        _ object: FakeAPIJSONValue
    ) throws(FakeAPIStatusError) -> (key: ObjectKey, object: FakeAPIJSONValue) {
        var object = object
        if kind.isNamespaced {
            let own = object["metadata", "namespace"]?.string ?? namespace ?? "default"
            guard namespace == nil || own == namespace else { throw .namespaceMismatch }
            object["metadata", "namespace"] = .string(own)
            guard store[.namespace, ObjectKey(name: own)] != nil else { throw .notFound(.namespace, own) }
        }
        if object["metadata", "name"] == nil, let base = object["metadata", "generateName"]?.string {
            object["metadata", "name"] = .string(base + random.nameSuffix())
        }
        for field in ["resourceVersion", "uid", "generation", "creationTimestamp", "deletionTimestamp"] {
            object["metadata", field] = nil
        }
        let key = key(of: kind, object)
        guard !key.name.isEmpty else {
            let text = "Required value: name or generateName is required"
            throw .invalid(kind, "", field: "metadata.name", text, cause: "FieldValueRequired")
        }
        return (key, object)
    }

    private func defaulted(_ kind: ResourceKind, _ object: FakeAPIJSONValue) -> FakeAPIJSONValue {
        var object = object
        switch kind {
        case .pod: return defaulted(pod: object)
        case .budget:
            object["status"] = ["disruptionsAllowed": 0, "currentHealthy": 0, "desiredHealthy": 0, "expectedPods": 0]
        case .persistentVolumeClaim:
            let isBound = object["spec", "volumeName"]?.string?.isEmpty == false
            object["status"] = ["phase": isBound ? "Bound" : "Pending"]
        case .namespace:
            object["spec"] = ["finalizers": ["kubernetes"]]
            object["status"] = ["phase": "Active"]
        case .deployment, .replicaSet, .statefulSet, .replicationController:
            if object["spec", "replicas"] == nil { object["spec", "replicas"] = 1 }
            object["status"] = [:]
        default: break
        }
        return object
    }

    func refuseInTerminatingNamespace(_ key: ObjectKey, _ kind: ResourceKind) throws(FakeAPIStatusError) {
        guard kind.isNamespaced,
            store[.namespace, ObjectKey(name: key.namespace)]?["metadata", "deletionTimestamp"] != nil
        else { return }
        var details = FakeAPIStatusError.details(kind, key.name)
        details["causes"] = [
            [
                "reason": "NamespaceTerminating",
                "message": .string("namespace \(key.namespace) is being terminated"), "field": "metadata.namespace",
            ]
        ]
        throw FakeAPIStatusError(
            403,
            "Forbidden",
            "\(kind.qualifiedPlural) \"\(key.name)\" is forbidden: unable to create new content in namespace "
                + "\(key.namespace) because it is being terminated",
            details: details
        )
    }
}
