import BackendAPI
import Foundation
import TestClocks
import Testing

@testable import Kubernetes

/// The result of a client call against the stub API server.
struct ClientCallResult<Value> {
    let result: Result<Value, ClusterAPIError>
    /// The stub, which has recorded the client's requests.
    let api: StubAPIServer
    let server: String
    let waits: [Duration]

    var value: Value { get throws { try result.get() } }

    /// The error as text, such as `refused: SERVER: 401, …`. Empty if the call succeeded.
    var failure: String {
        guard case .failure(let error) = result else { return "" }
        return "\(error.kind): \(error.description.replacing(server, with: "SERVER"))"
    }
}

extension StubAPIServer {
    /// Connects a client to a stub and calls `body` with it. `change` can modify the kubeconfig.
    static func call<Value>(
        _ script: StubResponses = [:],
        change: (inout Kubeconfig) throws -> Void = { _ in },
        _ body: (KubernetesClient) async throws -> Value
    ) async throws -> ClientCallResult<Value> {
        try await serve(script) { api in
            var config = api.kubeconfig
            try change(&config)
            let time = AutoAdvancingClock()
            let result: Result<Value, ClusterAPIError>
            do { result = .success(try await config.withClient(time: time, body)) } catch let error as ClusterAPIError {
                result = .failure(error)
            }
            return ClientCallResult(result: result, api: api, server: config.server, waits: time.waits)
        }
    }

    /// Only connects a client to a stub.
    static func connect(_ script: StubResponses = [:], change: Change = { _ in }) async throws -> ClientCallResult<Void>
    {
        try await call(script, change: change) { _ in }
    }

    typealias Change = (inout Kubeconfig) throws -> Void
}

extension Kubeconfig {
    func withClient<Value>(
        time: AutoAdvancingClock = AutoAdvancingClock(),
        rate: RequestRateLimit = .standard,
        _ body: (KubernetesClient) async throws -> Value
    ) async throws -> Value {
        let client = try await KubernetesClient.connect(self, userAgent: "test", time: time, rate: rate, jitter: { 1 })
        let result: Result<Value, any Error>
        do { result = .success(try await body(client)) } catch { result = .failure(error) }
        try await client.shutdown()
        return try result.get()
    }
}

extension ClusterAPIError {
    var kind: String {
        switch self {
        case .unreachable: "unreachable"
        case .refused: "refused"
        case .denied: "denied"
        case .unexpected: "unexpected"
        }
    }
}

extension CredentialPlugin {
    static func shell(_ script: String, _ environment: [String: String] = [:]) -> CredentialPlugin {
        CredentialPlugin(
            command: "/bin/sh",
            arguments: ["-c", script],
            environment: environment,
            apiVersion: "client.authentication.k8s.io/v1",
            kubeconfigPath: "config"
        )
    }
}

/// Returns a host and port on which nothing listens. The port stays bound, so no other test can get it.
func closedPortAddress() throws -> String {
    let descriptor = socket(AF_INET, Int32(SOCK_STREAM.rawValue), 0)
    var address = sockaddr_in()
    address.sin_family = sa_family_t(AF_INET)
    address.sin_addr.s_addr = UInt32(0x7F00_0001).bigEndian
    var size = socklen_t(MemoryLayout<sockaddr_in>.size)
    let status = withUnsafeMutablePointer(to: &address) { pointer in
        pointer.withMemoryRebound(to: sockaddr.self, capacity: 1) { pointer in
            bind(descriptor, pointer, size) == 0 ? getsockname(descriptor, pointer, &size) : -1
        }
    }
    try #require(status == 0)
    return "127.0.0.1:\(UInt16(bigEndian: address.sin_port))"
}
