import Foundation
import NIOHTTP1
import Synchronization
import TestClocks
import TestServers

@testable import Kubernetes

/// The responses of the stub, indexed by method and path. The last response of each list is repeated forever.
typealias StubResponses = [String: [StubResponse]]

/// An API server on loopback that returns scripted responses.
struct StubAPIServer: Sendable {
    struct ReceivedRequest: Sendable {
        /// The HTTP method, or `WATCH` for a watch.
        var method: String
        var path: String
        var query: String
        var headers: HTTPHeaders
        var body: String

        fileprivate init(_ asked: TestWebServer.ReceivedRequest) {
            let parts = asked.path.split(separator: "?", maxSplits: 1).map(String.init)
            query = parts.count > 1 ? parts[1] : ""
            method = query.contains("watch=1") ? "WATCH" : asked.method
            (path, headers, body) = (parts[0], asked.headers, asked.body)
        }

        var key: String { "\(method) \(path)" }
    }

    private let web: TestWebServer

    var port: Int { web.port }
    var requests: [ReceivedRequest] { web.requests.map { ReceivedRequest($0) } }

    func requests(_ key: String) -> [ReceivedRequest] { requests.filter { $0.key == key } }

    /// Serves while `body` runs. Requests that the script lacks get the responses of `defaultResponses()`.
    static func serve<Value>(
        _ script: StubResponses = [:],
        _ body: (StubAPIServer) async throws -> Value
    ) async throws -> Value {
        let script = Mutex(try defaultResponses().merging(script) { _, own in own })
        return try await TestWebServer.serve { asked in
            let key = ReceivedRequest(asked).key
            let answer = script.withLock { script in
                let first = script[key]?.first
                if script[key, default: []].count > 1 { script[key]?.removeFirst() }
                return first
            }
            let unknown = "{\"kind\":\"Status\",\"reason\":\"NotFound\",\"message\":\"\(key)\",\"code\":404}"
            return (answer ?? .json(unknown, status: 404)).steps
        } _: { web in
            try await body(StubAPIServer(web: web))
        }
    }

    /// Serves the default responses behind TLS. `body` gets the TLS port.
    static func serve<Value>(
        through front: TLSProxy,
        on host: String = "127.0.0.1",
        _ body: (StubAPIServer, Int) async throws -> Value
    ) async throws -> Value {
        try await serve { api in try await front.serve(to: api.port, on: host) { try await body(api, $0) } }
    }

    /// Runs `body` with a plain HTTP stub and a connected client.
    static func withClient<Value>(
        _ script: StubResponses,
        time: AutoAdvancingClock = AutoAdvancingClock(),
        rate: RequestRateLimit = .standard,
        _ body: (KubernetesClient, StubAPIServer) async throws -> Value
    ) async throws -> Value {
        try await serve(script) { api in
            try await api.kubeconfig.withClient(time: time, rate: rate) { try await body($0, api) }
        }
    }

    var kubeconfig: Kubeconfig {
        Kubeconfig(context: "stub", server: "http://127.0.0.1:\(port)", skipsVerification: false, token: "secret")
    }

    /// Returns the discovery responses of a server with `policy/v1`, and empty lists.
    static func defaultResponses() throws -> StubResponses {
        var script: StubResponses = [
            "GET /version": [try .recorded("version")],
            "GET /apis/policy": [.json("{\"kind\":\"APIGroup\",\"versions\":[{\"groupVersion\":\"policy/v1\"}]}")],
        ]
        for kind in WatchedResourceKind.all(policyVersion: "policy/v1") {
            script["GET \(kind.path)"] = [.list(kind.type.kind)]
            script["WATCH \(kind.path)"] = [.openWatch]
        }
        return script
    }
}
