/// Handles delete requests, including their preconditions.
extension FakeKubernetes {
    mutating func delete(
        _ kind: ResourceKind,
        _ key: ObjectKey,
        _ request: FakeAPIRequest
    ) throws(FakeAPIStatusError)
        -> FakeAPIResponse
    {
        let options = request.body.isEmpty ? [:] : try Self.body(request)
        guard var object = store[kind, key] else { throw .notFound(kind, key.name) }
        try checkPreconditions(options["preconditions"], kind, key, object)
        let version = apiVersion(of: kind, request)
        if kind == .pod {
            let grace =
                options["gracePeriodSeconds"]?.integer ?? request.parameter("gracePeriodSeconds").flatMap { Int($0) }
            if !Self.isDryRun(options, request) { deletePod(key, grace: grace) }
            return .json(Self.withTypeMeta(kind, version, store[kind, key] ?? object))
        }
        let waits = kind == .namespace || !(object["metadata", "finalizers"]?.array ?? []).isEmpty
        if waits {
            object["metadata", "deletionTimestamp"] = .string(now.rfc3339)
            if kind == .namespace { object["status", "phase"] = "Terminating" }
            if !Self.isDryRun(options, request) { object = write(kind, key, object) }
            return .json(Self.withTypeMeta(kind, version, object))
        }
        if !Self.isDryRun(options, request) { erase(kind, key) }
        var details = FakeAPIStatusError.details(kind, key.name)
        details["uid"] = object["metadata", "uid"]
        return .json(["kind": "Status", "apiVersion": "v1", "metadata": [:], "status": "Success", "details": details])
    }

    /// Checks the preconditions of a deletion: the UID and the resourceVersion that the client expects.
    func checkPreconditions(
        _ preconditions: FakeAPIJSONValue?,
        _ kind: ResourceKind,
        _ key: ObjectKey,
        _ object: FakeAPIJSONValue
    )
        throws(FakeAPIStatusError)
    {
        if let uid = preconditions?["uid"]?.string, let real = object["metadata", "uid"]?.string, uid != real {
            throw .preconditionFailed(
                kind,
                key.name,
                "the UID in the precondition (\(uid)) does not match the UID in record (\(real)). "
                    + "The object might have been deleted and then recreated"
            )
        }
        if let revision = preconditions?["resourceVersion"]?.string,
            let real = object["metadata", "resourceVersion"]?.string, revision != real
        {
            throw .preconditionFailed(
                kind,
                key.name,
                "the ResourceVersion in the precondition (\(revision)) does not match the ResourceVersion in record "
                    + "(\(real)). The object might have been modified"
            )
        }
    }
}
