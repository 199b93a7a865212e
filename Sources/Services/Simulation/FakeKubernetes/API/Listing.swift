import FoundationEssentials

extension FakeKubernetes {
    func list(
        _ kind: ResourceKind,
        _ namespace: String?,
        _ request: FakeAPIRequest
    ) throws(FakeAPIStatusError)
        -> FakeAPIResponse
    {
        let filter = try ListWatchFilter(kind, namespace, request)
        let token = try ContinueToken(request.parameter("continue"))
        let revision = try listRevision(request, token)
        guard let objects = revision == store.revision ? store.all(kind) : store.all(kind, at: revision) else {
            if let token { throw .expiredContinue(fresh: ContinueToken(revision: -1, last: token.last).text) }
            throw .expiredList
        }
        let matching = objects.filter { entry in
            filter.matches(entry.key, entry.object) && token.map { $0.last < entry.key } ?? true
        }
        return respond(kind, matching, revision, filter, request)
    }

    private func respond(
        _ kind: ResourceKind,
        _ matching: [(key: ObjectKey, object: FakeAPIJSONValue)],
        _ revision: Int,
        _ filter: ListWatchFilter,
        _ request: FakeAPIRequest
    ) -> FakeAPIResponse {
        var metadata: FakeAPIJSONValue = ["resourceVersion": .string(String(revision))]
        var page = matching[...]
        if let limit = request.parameter("limit").flatMap({ Int($0) }), limit > 0, matching.count > limit {
            page = matching.prefix(limit)
            if let last = page.last {
                metadata["continue"] = .string(ContinueToken(revision: revision, last: last.key).text)
            }
            if !filter.hasSelector { metadata["remainingItemCount"] = FakeAPIJSONValue(matching.count - limit) }
        }
        if Self.wantsTable(request) { return .json(table(kind, page.map(\.object), metadata: metadata)) }
        return .json([
            "kind": .string(kind.rawValue + "List"), "apiVersion": .string(apiVersion(of: kind, request)),
            "metadata": metadata, "items": .array(page.map(\.object)),
        ])
    }

    /// Returns the revision to list. A continue token has priority, then an exact `resourceVersion`. The default is the
    /// latest revision.
    private func listRevision(_ request: FakeAPIRequest, _ token: ContinueToken?) throws(FakeAPIStatusError) -> Int {
        if let token { return token.revision < 0 ? store.revision : token.revision }
        guard let text = request.parameter("resourceVersion"), !text.isEmpty, text != "0" else { return store.revision }
        let wanted = try Self.revision(text)
        guard wanted <= store.revision else { throw .tooLargeRevision(wanted, current: store.revision) }
        return request.parameter("resourceVersionMatch") == "Exact" ? wanted : store.revision
    }

    static func revision(_ text: String) throws(FakeAPIStatusError) -> Int {
        guard let revision = Int(text), revision >= 0 else {
            throw FakeAPIStatusError(
                500,
                nil,
                "resourceVersion: Invalid value: \"\(text)\": strconv.ParseUint: parsing \"\(text)\": invalid syntax"
            )
        }
        return revision
    }
}

/// Where a paged list continues: the last returned object, and the revision of the first page (-1 for the latest).
struct ContinueToken {
    let revision: Int
    let last: ObjectKey

    init(revision: Int, last: ObjectKey) {
        self.revision = revision
        self.last = last
    }

    init?(_ text: String?) throws(FakeAPIStatusError) {
        guard let text, !text.isEmpty else { return nil }
        var padded = text.replacing("-", with: "+").replacing("_", with: "/")
        while padded.count % 4 != 0 { padded.append("=") }
        guard let data = Data(base64Encoded: padded), let json = try? FakeAPIJSONValue(parsing: Array(data)),
            let revision = json["rv"]?.integer, let start = json["start"]?.string
        else { throw .badRequest("invalid continue token: continue key is not valid: not a token of this server") }
        let parts = start.split(separator: "/").map { $0.filter { $0 != "\0" } }
        guard let name = parts.last else { throw .badRequest("invalid continue token: empty start") }
        self.revision = revision
        last = ObjectKey(namespace: parts.count > 1 ? parts[0] : "", name: name)
    }

    var text: String {
        let json: FakeAPIJSONValue = [
            "v": "meta.k8s.io/v1", "rv": FakeAPIJSONValue(revision), "start": .string("/\(last.description)\0"),
        ]
        return Data(json.bytes).base64EncodedString()
            .replacing("+", with: "-").replacing("/", with: "_").replacing("=", with: "")
    }
}
