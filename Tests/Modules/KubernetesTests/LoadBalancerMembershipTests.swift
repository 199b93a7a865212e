import BackendAPI
import ClusterModel
import Synchronization
import TestClocks
import Testing

@testable import Kubernetes

/// Tests that a Kubernetes node is out of the load balancer for as long as it is cordoned.
struct LoadBalancerMembershipTests {
    /// Logs each command with the number of writes that the API server had got before it.
    private final class RecordingBalancer: NodeLoadBalancer {
        let log = Mutex<[String]>([])
        private let api: StubAPIServer
        private let busyChecks: Int

        init(_ api: StubAPIServer, busyChecks: Int) { (self.api, self.busyChecks) = (api, busyChecks) }

        private func note(_ command: String) {
            let writes = api.requests("PATCH /api/v1/nodes/n1").count
            log.withLock { $0.append("\(command) after \(writes)") }
        }

        func startDraining(_ host: String) async throws { note("out") }
        func enable(_ host: String) async throws { note("in") }
        func knowsAny(of hosts: [String]) async throws -> Bool { false }
        func finishDraining(_ host: String) async throws -> Bool {
            note("idle")
            return log.withLock { log in log.count { $0.hasPrefix("idle") } } > busyChecks
        }
    }

    private static func node(cordonedBy run: String?) -> StubResponse {
        let annotations = run.map { #""annotations":{"evenkeel.io/cordoned-by":"\#($0)"},"# } ?? ""
        let spec = run == nil ? "" : #""unschedulable":true"#
        return .json(object("n1", kind: "Node", annotations + #""resourceVersion":"7""#, spec: spec))
    }

    /// Returns the commands that the load balancer has got.
    ///
    /// - Parameter owners: who has cordoned the node, for each read.
    private func commands(
        _ owners: [String?],
        busyChecks: Int = 0,
        _ body: (KubernetesClient) async throws -> Void
    ) async throws -> [String] {
        let script = [
            "GET /api/v1/nodes/n1": owners.map { Self.node(cordonedBy: $0) },
            "PATCH /api/v1/nodes/n1": [StubResponse.json(#"{"kind":"Node"}"#)],
        ]
        return try await StubAPIServer.serve(script) { api in
            let balancer = RecordingBalancer(api, busyChecks: busyChecks)
            let client = try await KubernetesClient.connect(
                by: api.kubeconfig.routes(),
                userAgent: "test",
                time: AutoAdvancingClock(),
                balancer: balancer
            )
            try await body(client)
            try await client.shutdown()
            return balancer.log.withLock { $0 }
        }
    }

    @Test func `a node leaves after its cordon, is idle before its maintenance, and returns before its uncordon`()
        async throws
    {
        let log = try await commands([nil, "run-1"], busyChecks: 1) { client in
            _ = try await client.cordon(node: "n1", owner: "run-1")
            _ = try await client.cordon(node: "n1", owner: "run-1")
            try await client.closeForMaintenance(node: "n1", owner: "run-1")
            _ = try await client.uncordon(node: "n1", owner: "run-1")
        }
        #expect(log == ["out after 1", "idle after 1", "idle after 1", "in after 1"])
    }

    @Test func `a new process takes a cordoned node out again, and puts it back`() async throws {
        let log = try await commands(["run-1"]) { client in
            _ = try await client.cordon(node: "n1", owner: "run-1")
            _ = try await client.uncordon(node: "n1", owner: "run-1")
        }
        #expect(log == ["out after 0", "idle after 0", "in after 0"])
    }

    @Test func `the node of another owner is left alone`() async throws {
        let log = try await commands(["run-0"]) { client in
            _ = try await client.cordon(node: "n1", owner: "run-1")
            _ = try await client.uncordon(node: "n1", owner: "run-1")
        }
        #expect(log.isEmpty)
    }

    @Test func `a node whose connections do not end gets no maintenance`() async throws {
        _ = try await commands(["run-1"], busyChecks: .max) { client in
            await #expect(throws: NodeStillServingError.self) {
                try await client.closeForMaintenance(node: "n1", owner: "run-1")
            }
        }
    }

    @Test func `a snapshot warns if the load balancer knows no node`() async throws {
        _ = try await commands([nil]) { client in
            let cluster = try await client.snapshot()
            #expect(cluster.sharedServices.hasLoadBalancer)
            #expect(
                cluster.notes.contains {
                    "\($0.message)".contains("no node matches a server name in the load balancer")
                }
            )
        }
    }
}
