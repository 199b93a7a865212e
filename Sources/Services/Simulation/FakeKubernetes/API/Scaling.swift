/// Handles the `scale` subresource, which reads and sets the replicas of a workload.
extension FakeKubernetes {
    mutating func scale(
        _ kind: ResourceKind,
        _ key: ObjectKey,
        _ request: FakeAPIRequest
    ) throws(FakeAPIStatusError) -> FakeAPIResponse {
        guard let object = store[kind, key] else { throw .notFound(kind, key.name) }
        let current = Self.scale(of: object)
        if request.method == "GET" { return .json(current) }
        let wanted = try wantedScale(current, request)
        guard let replicas = wanted["spec", "replicas"]?.integer, replicas >= 0 else {
            throw .invalid(kind, key.name, field: "spec.replicas", "Invalid value: must be greater than or equal to 0")
        }
        let revision = wanted["metadata", "resourceVersion"]
        guard revision == nil || revision == object["metadata", "resourceVersion"] else {
            throw .staleResourceVersion(kind, key.name)
        }
        if !Self.isDryRun([:], request) { update(kind, key) { $0["spec", "replicas"] = FakeAPIJSONValue(replicas) } }
        return .json(Self.scale(of: store[kind, key] ?? object))
    }

    private func wantedScale(
        _ current: FakeAPIJSONValue,
        _ request: FakeAPIRequest
    ) throws(FakeAPIStatusError) -> FakeAPIJSONValue {
        switch request.method {
        case "PUT": return try Self.body(request)
        case "PATCH":
            let type = (request.header("Content-Type") ?? "").split(separator: ";").first.map(String.init) ?? ""
            guard let format = PatchFormat(rawValue: type) else { throw .unsupportedMediaType }
            return try format.apply(try Self.body(request), to: current)
        default: throw .methodNotAllowed
        }
    }

    private static func scale(of object: FakeAPIJSONValue) -> FakeAPIJSONValue {
        var metadata: FakeAPIJSONValue = [:]
        for field in ["name", "namespace", "uid", "resourceVersion", "creationTimestamp"] {
            metadata[field] = object["metadata", field]
        }
        return [
            "kind": "Scale", "apiVersion": "autoscaling/v1", "metadata": metadata,
            "spec": ["replicas": object["spec", "replicas"] ?? 1],
            "status": ["replicas": object["status", "replicas"] ?? 0],
        ]
    }
}
