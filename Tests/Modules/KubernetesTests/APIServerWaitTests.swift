import BackendAPI
import ClusterModel
import Synchronization
import TestClocks
import Testing

@testable import Kubernetes

/// Tests a command that resumes a run while the API server is down or starting.
final class APIServerWaitTests: Sendable {
    private static let get = "GET /api/v1/nodes/n1"
    private static let node = StubResponse.json(object("n1"))

    private let time = AutoAdvancingClock()
    private let notes = Mutex<[String]>([])

    private var waited: Double { time.waits.reduce(.zero, +).seconds }

    private func wait() -> APIServerWaiter {
        APIServerWaiter(run: "run-1", steps: ["cp-1": "upgrade"], time: time) { note in
            self.notes.withLock { $0.append(note) }
        }
    }

    private func connect<Value>(
        _ config: Kubeconfig,
        _ wait: APIServerWaiter? = nil,
        _ body: (KubernetesClient) async throws -> Value
    ) async throws -> Value {
        let client = try await KubernetesClient.connect(
            by: config.routes(),
            userAgent: "test",
            time: time,
            serverWait: wait ?? self.wait(),
            jitter: { 1 }
        )
        let result: Result<Value, any Error>
        do { result = .success(try await body(client)) } catch { result = .failure(error) }
        try await client.shutdown()
        return try result.get()
    }

    /// Returns the kubeconfig of a server that has stopped.
    private func closed() async throws -> Kubeconfig { try await StubAPIServer.serve { $0.kubeconfig } }

    @Test(arguments: [StubResponse.unavailable, .timeout, .forbidden, .badToken])
    func `the first request waits for a server that starts, and names the step`(answer: StubResponse) async throws {
        let script: StubResponses = [
            "GET /version": Array(repeating: answer, count: 20) + [.version("v1.34.3")], "GET /readyz": [answer],
        ]
        try await StubAPIServer.serve(script) { api in try await connect(api.kubeconfig) { _ in } }
        let printed = notes.withLock { $0 }
        #expect(waited == 40 && printed.count == 1)
        #expect(printed.allSatisfy { $0.contains("step \u{201C}upgrade\u{201D} on cp-1 may still be running") })
        #expect(!printed.contains { $0.contains("bind a role") })
    }

    @Test func `a later request waits longer than its own timeout`() async throws {
        let script: StubResponses = [
            Self.get: Array(repeating: .unavailable, count: 150) + [Self.node], "GET /readyz": [.unavailable],
        ]
        let node = try await StubAPIServer.serve(script) { api in
            try await connect(api.kubeconfig) { try await $0.readNode("n1") }
        }
        #expect(node?.name == "n1" && waited >= 300)
    }

    @Test func `a 403 from a ready server is reported at once`() async throws {
        let script: StubResponses = [
            Self.get: [.unavailable, .forbidden], "GET /readyz": [.unavailable, .json("ok")],
        ]
        let error = await #expect(throws: ClusterAPIError.self) {
            try await StubAPIServer.serve(script) { api in
                try await connect(api.kubeconfig) { try await $0.readNode("n1") }
            }
        }
        #expect(error?.description.contains("bind a role") == true && waited == 2)
    }

    @Test func `a failing request to a ready server has its usual timeout`() async throws {
        await #expect(throws: ClusterAPIError.self) {
            try await StubAPIServer.serve([Self.get: [.timeout], "GET /readyz": [.json("ok")]]) { api in
                try await connect(api.kubeconfig) { try await $0.readNode("n1") }
            }
        }
        #expect(waited <= 180 && notes.withLock { $0.isEmpty })
    }

    @Test func `refused connections are tried for an hour, with a line each minute`() async throws {
        let config = try await closed()
        let error = await #expect(throws: ClusterAPIError.self) { try await connect(config) { _ in } }
        #expect(error?.description.hasPrefix("timed out after 1 h of waiting for the API server; step") == true)
        #expect(error?.description.contains("connection refused") == true)
        #expect(waited == 3600 && notes.withLock { $0.count } == 60)
    }

    @Test func `a signal ends the wait`() async throws {
        let (config, wait) = (try await closed(), wait())
        wait.interrupt()
        let error = await #expect(throws: ClusterAPIError.self) { try await connect(config, wait) { _ in } }
        #expect(error?.description.hasPrefix("interrupted while waiting") == true && wait.wasInterrupted && waited == 0)
    }

    @Test func `the wait mode ends when the watch has started`() async throws {
        let wait = wait()
        try await StubAPIServer.serve { api in
            try await connect(api.kubeconfig, wait) { client in
                _ = try await client.snapshot()
                #expect(wait.isActive)
                for try await _ in client.observe() { break }
            }
        }
        #expect(!wait.isActive)
    }
}
