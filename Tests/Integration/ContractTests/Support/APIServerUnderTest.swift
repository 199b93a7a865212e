import ClusterModel
import Foundation
import HTTP
import Kubernetes
import Simulation
import Testing

/// A client for the API server under test, which is either the fake one or a real control plane.
struct APIServerUnderTest: Sendable {
    @TaskLocal static var current: APIServerUnderTest?

    let config: Kubeconfig
    /// The kubeconfig of an authenticated user without any rights. Nil if the server has no such user.
    let unprivileged: Kubeconfig?
    let isReal: Bool
    private let http: HTTPClient
    /// The API version of PDBs: `policy/v1` or `policy/v1beta1`.
    private(set) var policy = "policy/v1"
    private(set) var version = Version(major: 1, minor: 36)

    static func required() throws -> APIServerUnderTest {
        try #require(current, "the suite has no server")
    }

    /// Connects to the server of a kubeconfig while `body` runs.
    static func with(
        _ config: Kubeconfig,
        powerless: Kubeconfig?,
        isReal: Bool,
        _ body: @Sendable (APIServerUnderTest) async throws -> Void
    ) async throws {
        let http = HTTPClient(HTTPOptions(trust: config.certificateAuthority.map { .only($0.pem) } ?? .insecure))
        var server = APIServerUnderTest(config: config, unprivileged: powerless, isReal: isReal, http: http)
        try await server.discoverVersions()
        try await body(server)
    }

    private init(config: Kubeconfig, unprivileged: Kubeconfig?, isReal: Bool, http: HTTPClient) {
        (self.config, self.unprivileged, self.isReal, self.http) = (config, unprivileged, isReal, http)
    }

    private mutating func discoverVersions() async throws {
        let versions = try await send("GET", "/apis/policy").json["versions"]?.array ?? []
        let served = versions.compactMap { $0["groupVersion"]?.string }
        policy = served.contains("policy/v1") ? "policy/v1" : "policy/v1beta1"
        let text = try await send("GET", "/version").json["gitVersion"]?.string ?? ""
        version = try #require(Version(text), "\(text)")
    }

    struct APIResponse: Sendable {
        var status: Int
        /// The headers, by lowercase name.
        var headers: [String: String]
        var bytes: [UInt8]

        var json: FakeAPIJSONValue { (try? FakeAPIJSONValue(parsing: bytes)) ?? .null }
        var text: String { String(decoding: bytes, as: UTF8.self) }
        var reason: String? { json["reason"]?.string }
    }

    /// - Parameter token: nil to use the administrator's token, empty to send none.
    func send(
        _ method: String,
        _ path: String,
        _ json: FakeAPIJSONValue? = nil,
        type: String = "application/json",
        text: String? = nil,
        token: String? = nil
    ) async throws -> APIResponse {
        let request = message(method, path, json.map(\.bytes) ?? text.map { Array($0.utf8) }, type, token)
        let answer = try await http.send(request)
        return APIResponse(status: answer.status, headers: answer.head.headers, bytes: answer.bytes)
    }

    private func message(
        _ method: String,
        _ path: String,
        _ body: [UInt8]?,
        _ type: String,
        _ token: String?,
        limit: Duration = .seconds(30)
    ) -> HTTPRequest {
        var headers = [("Accept", "application/json")]
        let token = token ?? config.token ?? ""
        if !token.isEmpty { headers.append(("Authorization", "Bearer \(token)")) }
        if body != nil { headers.append(("Content-Type", type)) }
        let method = HTTPRequest.Method(rawValue: method) ?? .GET
        return HTTPRequest(method, config.server + path, headers: headers, body: body, timeout: limit)
    }

    /// Sends a patch. The default format is a JSON merge patch.
    @discardableResult
    func patch(_ path: String, _ change: FakeAPIJSONValue, _ format: PatchFormat = .merge) async throws -> APIResponse {
        try await send("PATCH", path, change, type: format.rawValue)
    }

    /// Passes each watch event to `take`, until `take` returns false or the server ends the watch.
    ///
    /// - Returns: the HTTP status.
    @discardableResult
    func watch(_ path: String, _ take: (FakeAPIJSONValue) throws -> Bool) async throws -> Int {
        try await http.stream(message("GET", path, nil, "", nil, limit: .seconds(120))) { head, body in
            if head.status == 200 { try await body.forEachLine { try take(try FakeAPIJSONValue(parsing: $0)) } }
            return head.status
        }
    }

    /// Returns the first `count` events of a watch, or all events until it times out after `seconds`.
    func events(
        _ path: String,
        from version: String?,
        _ query: String = "",
        first count: Int = .max,
        seconds: Int = 20
    ) async throws -> [FakeAPIJSONValue] {
        var events: [FakeAPIJSONValue] = []
        let start = version.map { "&resourceVersion=\($0)" } ?? ""
        let status = try await watch("\(path)?watch=1&timeoutSeconds=\(seconds)\(start)\(query)") { event in
            events.append(event)
            return events.count < count
        }
        try #require(status == 200)
        return events
    }

    /// Lists and watches the objects until `isDone` returns true.
    ///
    /// - Returns: the objects at that time.
    @discardableResult
    func until(
        _ what: String,
        _ path: String,
        seconds: Int = 90,
        _ isDone: ([FakeAPIJSONValue]) throws -> Bool
    ) async throws -> [FakeAPIJSONValue] {
        let mark = path.contains("?") ? "&" : "?"
        let list = try await send("GET", path).json
        var objects = (list["items"]?.array ?? []).reduce(into: [String: FakeAPIJSONValue]()) {
            $0[$1.namespacedName] = $1
        }
        func all() -> [FakeAPIJSONValue] { objects.sorted { $0.key < $1.key }.map(\.value) }
        if try isDone(all()) { return all() }
        var version = list["metadata", "resourceVersion"]?.string ?? "0"
        var isReached = false
        let end = ContinuousClock.now + .seconds(seconds)
        while !isReached, ContinuousClock.now < end {
            let watch = "\(path)\(mark)watch=1&timeoutSeconds=\(seconds)&resourceVersion=\(version)"
            try await self.watch(watch) { event in
                guard let object = event["object"], event["type"] != "ERROR" else { return false }
                version = object["metadata", "resourceVersion"]?.string ?? version
                objects[object.namespacedName] = event["type"] == "DELETED" ? nil : object
                isReached = try isDone(all())
                return !isReached
            }
        }
        try #require(isReached, "waited in vain for \(what): \(all().map { $0["status"] ?? $0 })")
        return all()
    }

    // MARK: Objects

    /// Creates an object and returns it as the server stored it.
    @discardableResult
    func create(_ path: String, _ object: FakeAPIJSONValue) async throws -> FakeAPIJSONValue {
        var answer = try await send("POST", path, object)
        // Retry, because the server's cache may not know a new namespace yet.
        for _ in 0..<10 where answer.status == 500 && answer.reason == "ServerTimeout" {
            try await ContinuousClock().sleep(for: .seconds(1))
            answer = try await send("POST", path, object)
        }
        try #require(answer.status == 201, "POST \(path): \(answer.status) \(answer.text.prefix(400))")
        return answer.json
    }

    /// Runs `body` in a new namespace, and deletes the namespace afterwards.
    func withNamespace(_ body: (String) async throws -> Void) async throws {
        let name = "contract-\(UUID().uuidString.prefix(8).lowercased())"
        try await create("/api/v1/namespaces", ["metadata": ["name": .string(name)]])
        if isReal {
            // Pods are rejected until the namespace has its ServiceAccount and, before Kubernetes 1.24, its token
            // Secret.
            try await until("the account", "/api/v1/namespaces/\(name)/serviceaccounts") { accounts in
                accounts.contains { version.minor >= 24 || $0["secrets"]?.array?.isEmpty == false }
            }
        }
        try await cleaningUp(["/api/v1/namespaces/\(name)"]) { try await body(name) }
    }

    /// Creates Node objects without machines, and deletes them after `body`.
    func withNodes(_ nodes: [FakeAPIJSONValue], _ body: ([FakeAPIJSONValue]) async throws -> Void) async throws {
        try await cleaningUp(nodes.map { "/api/v1/nodes/\($0.name)" }) {
            var made: [FakeAPIJSONValue] = []
            for node in nodes { made.append(try await create("/api/v1/nodes", node)) }
            try await body(made)
        }
    }

    private func cleaningUp(_ paths: [String], _ body: () async throws -> Void) async throws {
        let outcome: Result<Void, any Error>
        do { outcome = .success(try await body()) } catch { outcome = .failure(error) }
        for path in paths { _ = try? await send("DELETE", path) }
        try outcome.get()
    }
}

/// Waits for a free test slot, and runs `body` in a new namespace.
func inNamespace(_ body: (APIServerUnderTest, String) async throws -> Void) async throws {
    let server = try APIServerUnderTest.required()
    try await TestConcurrencyLimiter.shared.take { try await server.withNamespace { try await body(server, $0) } }
}

/// Waits for a free test slot, creates a node, and calls `body` with its path and the created object.
func onNode(
    _ node: (String) -> FakeAPIJSONValue = { ManifestBuilder.node($0) },
    _ body: (APIServerUnderTest, String, FakeAPIJSONValue) async throws -> Void
) async throws {
    let server = try APIServerUnderTest.required()
    let name = "contract-\(UUID().uuidString.prefix(8).lowercased())"
    try await TestConcurrencyLimiter.shared.take {
        try await server.withNodes([node(name)]) { try await body(server, "/api/v1/nodes/\(name)", $0[0]) }
    }
}

extension FakeAPIJSONValue {
    var name: String { self["metadata", "name"]?.string ?? "" }
    var uid: String { self["metadata", "uid"]?.string ?? "" }
    var revision: String { self["metadata", "resourceVersion"]?.string ?? "" }
    var namespacedName: String { "\(self["metadata", "namespace"]?.string ?? "")/\(name)" }
    var nodeName: String? { self["spec", "nodeName"]?.string }
    var isTerminating: Bool { self["metadata", "deletionTimestamp"] != nil }

    func condition(_ type: String) -> String? {
        self["status", "conditions"]?.array?.first { $0["type"]?.string == type }?["status"]?.string
    }

    var isReady: Bool { condition("Ready") == "True" && !isTerminating }

    var causes: [String] { self["details", "causes"]?.array?.compactMap { $0["reason"]?.string } ?? [] }
    var fields: [String] { self["details", "causes"]?.array?.compactMap { $0["field"]?.string } ?? [] }
}
