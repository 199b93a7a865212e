/// Handles replace requests (PUT), and the final steps that all updates share.
extension FakeKubernetes {
    static func body(_ request: FakeAPIRequest) throws(FakeAPIStatusError) -> FakeAPIJSONValue {
        do {
            return try FakeAPIJSONValue(parsing: request.body)
        } catch {
            throw .badRequest(error.description)
        }
    }

    mutating func replace(
        _ kind: ResourceKind,
        _ key: ObjectKey,
        _ subresource: String?,
        _ request: FakeAPIRequest
    ) throws(FakeAPIStatusError) -> FakeAPIResponse {
        let object = try Self.body(request)
        let name = object["metadata", "name"]?.string ?? ""
        guard name == key.name else {
            throw .badRequest("the name of the object (\(name)) does not match the name on the URL (\(key.name))")
        }
        guard let old = store[kind, key] else { throw .notFound(kind, key.name) }
        try Self.validateTimes(kind, object)
        try Self.requireCurrentVersion(kind, key, old: old, new: object)
        return try completeUpdate(kind, key, subresource, old: old, new: object, request)
    }

    /// Throws unless the resourceVersion and UID in the request match the stored object. The request may omit the
    /// resourceVersion, except for a Lease.
    private static func requireCurrentVersion(
        _ kind: ResourceKind,
        _ key: ObjectKey,
        old: FakeAPIJSONValue,
        new: FakeAPIJSONValue
    ) throws(FakeAPIStatusError) {
        let revision = new["metadata", "resourceVersion"]?.string ?? ""
        if revision.isEmpty, kind == .lease {
            let text = "Invalid value: 0: must be specified for an update"
            throw .invalid(kind, key.name, field: "metadata.resourceVersion", text, plural: true)
        }
        guard revision.isEmpty || revision == old["metadata", "resourceVersion"]?.string else {
            throw .staleResourceVersion(kind, key.name)
        }
        guard let uid = new["metadata", "uid"]?.string, let real = old["metadata", "uid"]?.string, uid != real else {
            return
        }
        let text = "Precondition failed: UID in precondition: \(uid), UID in object meta: \(real)"
        throw .preconditionFailed(kind, key.name, text)
    }

    /// Validates and stores an update. Takes either the spec or the status from `new`, depending on the subresource.
    mutating func completeUpdate(
        _ kind: ResourceKind,
        _ key: ObjectKey,
        _ subresource: String?,
        old: FakeAPIJSONValue,
        new: FakeAPIJSONValue,
        _ request: FakeAPIRequest
    ) throws(FakeAPIStatusError) -> FakeAPIResponse {
        var object = Self.merged(kind, subresource, old: old, new: new)
        updateManagedFields(request, of: kind, old: old, &object)
        let warnings = try Self.dropUnknownFields(kind, &object, request)
        do throws(FakeAPIStatusError) {
            try Self.validate(kind, key, object)
        } catch {
            var statusError = error
            statusError.warnings = warnings
            throw statusError
        }
        var response = FakeAPIResponse.json(
            Self.withTypeMeta(
                kind,
                apiVersion(of: kind, request),
                Self.isDryRun([:], request) ? object : write(kind, key, object)
            )
        )
        for warning in warnings { response.headers.append(("Warning", warning)) }
        removeIfFinalized(kind, key)
        return response
    }

    /// Removes a deleted object once its last finalizer is gone.
    private mutating func removeIfFinalized(_ kind: ResourceKind, _ key: ObjectKey) {
        guard let object = store[kind, key], object["metadata", "deletionTimestamp"] != nil, kind != .namespace,
            (object["metadata", "finalizers"]?.array ?? []).isEmpty
        else { return }
        if kind != .pod || (object["metadata", "deletionGracePeriodSeconds"]?.integer ?? 0) == 0 { erase(kind, key) }
    }

    private static func merged(
        _ kind: ResourceKind,
        _ subresource: String?,
        old: FakeAPIJSONValue,
        new: FakeAPIJSONValue
    ) -> FakeAPIJSONValue {
        var object = new
        object["kind"] = nil
        object["apiVersion"] = nil
        if subresource == "status" {
            object = old
            object["status"] = new["status"]
        } else if kind.hasStatus {
            object["status"] = old["status"]
        }
        for field in [
            "name", "namespace", "uid", "creationTimestamp", "generation", "deletionTimestamp",
            "deletionGracePeriodSeconds", "managedFields",
        ] {
            object["metadata", field] = old["metadata", field]
        }
        for field in ["annotations", "labels"] where object["metadata", field]?.object?.isEmpty == true {
            object["metadata", field] = nil
        }
        if kind == .node {
            if object["spec", "unschedulable"]?.bool != true { object["spec", "unschedulable"] = nil }
            if object["spec", "taints"]?.array?.isEmpty == true { object["spec", "taints"] = nil }
        }
        return object
    }
}
