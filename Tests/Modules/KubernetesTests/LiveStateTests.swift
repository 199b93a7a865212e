import BackendAPI
import Testing

@testable import Kubernetes

/// Tests the check of whether a quiet watch really means that nothing has changed.
struct LiveStateTests {
    private static let unready = StubResponse.json("[-]etcd failed: reason withheld", status: 500)

    @Test(arguments: [unready, .forbidden])
    func `a server that cannot read etcd does not confirm the live state`(readiness: StubResponse) async throws {
        let script: StubResponses = ["GET /readyz": [readiness], "GET /api/v1/nodes": [.timeout]]
        let call = try await StubAPIServer.call(script) { try await ($0 as any ClusterBackend).confirmLiveState() }
        #expect(call.failure.hasPrefix("unreachable"))
    }

    @Test(arguments: [(StubResponse.json("ok"), 0), (unready, 1)])
    func `a server that is ready, or can still list nodes, confirms the live state`(
        readiness: StubResponse,
        reads: Int
    ) async throws {
        let call = try await StubAPIServer.call(["GET /readyz": [readiness]]) { try await $0.confirmLiveState() }
        #expect(call.failure.isEmpty && call.api.requests("GET /api/v1/nodes").count == reads)
    }
}
