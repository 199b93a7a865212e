package import ClusterModel

extension FakeKubernetes {
    /// Answers one request as the API server would at `now`. The simulation first advances to that time.
    package mutating func handle(_ request: FakeAPIRequest, now instant: Instant) -> FakeAPIResponse {
        advance(to: instant)
        var response: FakeAPIResponse
        do throws(FakeAPIStatusError) {
            response = try dispatch(request)
        } catch {
            response = error.response
        }
        response.headers.insert(("Audit-Id", .init(auditRandom.uuid())), at: 0)
        response.headers.insert(("Cache-Control", "no-cache, private"), at: 1)
        response.headers.append(("Date", now.httpDate))
        record(request, response.status)
        return response
    }

    private mutating func record(_ request: FakeAPIRequest, _ status: Int) {
        guard !["GET", "HEAD"].contains(request.method) else { return }
        let query = request.query.map { "\($0.name)=\($0.value)" }.joined(separator: "&")
        auditLog.append(
            AuditEntry(
                instant: now,
                method: request.method,
                path: request.path + (query.isEmpty ? "" : "?\(query)"),
                userAgent: request.header("User-Agent") ?? "",
                status: status
            )
        )
        if auditLog.count > options.auditLimit { auditLog.removeFirst() }
    }

    private mutating func dispatch(_ request: FakeAPIRequest) throws(FakeAPIStatusError) -> FakeAPIResponse {
        let route = FakeAPIEndpoint(request.path, policyVersions: options.policyVersions)
        try authorize(request, route)
        if let overloaded = overloadResponse(route) { return overloaded }
        if let discovery = try discovery(route, request) { return discovery }
        guard accepts(request) else { throw notAcceptable }
        let writes = !["GET", "HEAD"].contains(request.method)
        if writes, let message = faults.writeFailureMessage { throw FakeAPIStatusError(500, "InternalError", message) }
        switch (route, request.method) {
        case (.collection(let kind, let namespace), "GET"):
            return request.flag("watch")
                ? try startWatch(kind, namespace, request) : try list(kind, namespace, request)
        case (.collection(let kind, let namespace), "POST"): return try create(kind, namespace, request)
        case (.object(let kind, let key, subresource: "eviction"), "POST") where kind == .pod:
            return try evict(key, request)
        case (.object(_, _, subresource: "eviction"), _): throw .methodNotAllowed
        case (.object(let kind, let key, subresource: "scale"), _): return try scale(kind, key, request)
        case (.object(let kind, let key, _), "GET"): return try get(kind, key, request)
        case (.object(let kind, let key, let part), "PUT"): return try replace(kind, key, part, request)
        case (.object(let kind, let key, let part), "PATCH"): return try patch(kind, key, part, request)
        case (.object(let kind, let key, nil), "DELETE"): return try delete(kind, key, request)
        default: throw .methodNotAllowed
        }
    }

    /// Returns the plain-text 429 response of an overloaded server. `/version` and the health checks are exempt.
    private mutating func overloadResponse(_ route: FakeAPIEndpoint) -> FakeAPIResponse? {
        guard let seconds = faults.overloadRetryAfter, faults.overloadedRequests != 0 else { return nil }
        switch route {
        case .version, .health: return nil
        default: break
        }
        if let left = faults.overloadedRequests { faults.overloadedRequests = left - 1 }
        var response = FakeAPIResponse.text("Too many requests, please try again later.\n", status: 429)
        response.headers.append(("Retry-After", String(seconds)))
        response.headers.append(("X-Content-Type-Options", "nosniff"))
        return response
    }

    private func accepts(_ request: FakeAPIRequest) -> Bool {
        guard let accept = request.header("Accept"), !accept.isEmpty else { return true }
        return ["application/json", "*/*", "application/*"].contains { accept.contains($0) }
    }

    private var notAcceptable: FakeAPIStatusError {
        FakeAPIStatusError(
            406,
            "NotAcceptable",
            "406: Not Acceptable\n\nAvailable representations: application/json",
            details: [:]
        )
    }

    /// Returns the API version under which the kind is served on the request's path.
    func apiVersion(of kind: ResourceKind, _ request: FakeAPIRequest) -> String {
        if kind.group.isEmpty { return "v1" }
        let version = request.path.split(separator: "/").dropFirst(2).first ?? "v1"
        return "\(kind.group)/\(version)"
    }

    /// Adds `kind` and `apiVersion`, which a single object has in a response.
    static func withTypeMeta(_ kind: ResourceKind, _ apiVersion: String, _ object: FakeAPIJSONValue) -> FakeAPIJSONValue
    {
        let head: [(String, FakeAPIJSONValue)] = [
            ("kind", .string(kind.rawValue)), ("apiVersion", .string(apiVersion)),
        ]
        return .object(JSONObject(head + (object.object?.members ?? []).map { ($0.key, $0.value) }))
    }

    private func get(
        _ kind: ResourceKind,
        _ key: ObjectKey,
        _ request: FakeAPIRequest
    ) throws(FakeAPIStatusError)
        -> FakeAPIResponse
    {
        guard let object = store[kind, key] else { throw .notFound(kind, key.name) }
        if Self.wantsTable(request) {
            return .json(
                table(kind, [object], metadata: ["resourceVersion": object["metadata", "resourceVersion"] ?? ""])
            )
        }
        return .json(Self.withTypeMeta(kind, apiVersion(of: kind, request), object))
    }
}
