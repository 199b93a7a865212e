import BackendAPI
import ClusterModel
import Foundation
import Testing

@testable import Kubernetes

struct KubernetesEventTests {
    private struct DecodedEvent: Decodable {
        var type, reason, message, firstTimestamp: String
        var involvedObject: [String: String]
    }

    private static let list = "GET /apis/apps/v1/namespaces/a/deployments"
    private let notice = NodeMaintenanceEvent(
        node: "n1",
        reason: "Failed",
        text: "step \"x\": 3",
        at: Instant(milliseconds: 0)
    )

    /// Posts the event twice, and decodes the second request.
    private func announce(
        _ notice: NodeMaintenanceEvent,
        in namespace: String
    ) async throws -> (DecodedEvent, StubAPIServer) {
        let post = "POST /api/v1/namespaces/\(namespace)/events"
        let web = StubResponse.list("Deployment", [object("web", #""uid":"u7""#)])
        return try await StubAPIServer.withClient([Self.list: [web], post: [.json("{}", status: 201)]]) { client, api in
            for _ in 0..<2 { try await client.recordEvent(notice) }
            let body = try #require(api.requests(post).last?.body)
            return (try JSONDecoder().decode(DecodedEvent.self, from: Data(body.utf8)), api)
        }
    }

    @Test func `a node event has the form that kubectl shows with the node`() async throws {
        var warning = notice
        warning.isWarning = true
        let (event, _) = try await announce(warning, in: "default")
        #expect([event.type, event.reason, event.message] == ["Warning", "Failed", "step \"x\": 3"])
        #expect(event.firstTimestamp == "1970-01-01T00:00:00.000Z")
        #expect(event.involvedObject == ["apiVersion": "v1", "kind": "Node", "name": "n1", "uid": "n1"])
    }

    @Test func `a workload's event is in its namespace and has its UID, which is fetched once`() async throws {
        var moved = notice
        moved.workload = WorkloadID(kind: "Deployment", namespace: "a", name: "web")
        let (event, api) = try await announce(moved, in: "a")
        #expect(api.requests(Self.list).map(\.query) == ["fieldSelector=metadata.name%3Dweb"])
        let web = ["apiVersion": "apps/v1", "kind": "Deployment", "namespace": "a", "name": "web", "uid": "u7"]
        #expect(event.involvedObject == web)
    }
}
