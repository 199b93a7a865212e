import HTTP
import Simulation
import Testing

/// Tests the fake API server with a real HTTP client, beyond what the backend contract covers.
@Suite(.timeLimit(.minutes(1)))
struct FakeAPIServerTests {
    private func serving(
        token: String? = nil,
        _ body: @escaping @Sendable (FakeAPIServer) async throws -> Void
    ) async throws {
        let server = FakeAPIServer(cluster: .demo(seed: 3), speed: 50, token: token)
        try await withThrowingTaskGroup(of: Void.self) { group in
            group.addTask { try await server.run() }
            try await body(server)
            group.cancelAll()
        }
    }

    @Test func `a kubeconfig names the address and the token`() async throws {
        try await serving(token: "secret") { server in
            let config = try await server.kubeconfig()
            #expect(config.contains("\(try await server.address)"))
            #expect(config.contains("token: secret"))
        }
    }

    @Test func `the server's clock runs by itself, and a watch shows an injected reboot`() async throws {
        try await serving { server in
            let watch = HTTPRequest(.GET, "\(try await server.address)/api/v1/nodes?watch=1", timeout: .seconds(40))
            try await HTTPClient().stream(watch) { (_, events) async throws in
                let old = await server.withCluster { cluster in
                    cluster.reboot(node: "worker-1", duration: .seconds(30))
                    return cluster.nodeObject("worker-1")["status", "nodeInfo", "bootID"]
                }
                var isBack = false
                try await events.forEachLine { line in
                    let node = try FakeAPIJSONValue(parsing: line)["object"] ?? .null
                    isBack = node.name == "worker-1" && node.isReady && node["status", "nodeInfo", "bootID"] != old
                    return !isBack
                }
                #expect(isBack)
            }
        }
    }

    @Test func `a port that is in use is reported as an error`() async throws {
        try await serving { server in
            let port = try await server.address.port
            let second = FakeAPIServer(cluster: .demo(seed: 4), port: port)
            await #expect(throws: FakeAPIServerError.portTaken(port)) { try await second.run() }
        }
    }
}
