import BackendAPI
import ClusterModel
import NIOHTTP1
import TestClocks
import Testing

@testable import Kubernetes

/// Tests that a run writes nothing after it has lost its Lease.
struct LeaseFenceTests {
    private static let collection = "/apis/coordination.k8s.io/v1/namespaces/kube-system/leases"
    private static let get = "GET \(collection)/evenkeel"
    private static let put = "PUT \(collection)/evenkeel"
    private static let post = "POST \(collection)"
    private static let evict = "POST /api/v1/namespaces/shop/pods/web-1/eviction"
    private static let done = StubResponse.json("{\"kind\":\"Lease\"}")
    private static let pod = PodID(namespace: "shop", name: "web-1")
    private static let missing = StubResponse.json(
        "{\"kind\":\"Status\",\"reason\":\"NotFound\",\"code\":404}",
        status: 404
    )

    private static func lease(_ holder: String, renewed: Instant) -> StubResponse {
        let moment = "\(renewed)".replacing("Z", with: "000Z")
        return .json(
            "{\"kind\":\"Lease\",\"metadata\":{\"name\":\"evenkeel\",\"namespace\":\"kube-system\",\"resourceVersion\":\"5\"},"
                + "\"spec\":{\"holderIdentity\":\"\(holder)\",\"leaseDurationSeconds\":30,\"renewTime\":\"\(moment)\"}}"
        )
    }

    /// Runs `body` with a client that holds the Lease as `run-1`. Later reads of the Lease return `reads`.
    private static func holding(
        _ reads: [StubResponse],
        _ body: (KubernetesClient, StubAPIServer, AutoAdvancingClock) async throws -> Void
    ) async throws {
        let time = AutoAdvancingClock()
        let script = [
            get: [missing] + reads, post: [done], put: [done],
            evict: [StubResponse.json("{\"kind\":\"Status\"}", status: 201)],
            "GET /api/v1/nodes/n1": [.json("{\"metadata\":{\"name\":\"n1\",\"resourceVersion\":\"1\"},\"spec\":{}}")],
            "PATCH /api/v1/nodes/n1": [.json("{}")], "DELETE /api/v1/namespaces/shop/pods/web-1": [.json("{}")],
        ]
        try await StubAPIServer.withClient(script, time: time) { client, api in
            let seen1 = try await client.acquireLease(holder: "run-1", duration: .seconds(30))
            #expect(seen1 == .held)
            try await body(client, api, time)
        }
    }

    @Test func `a write soon after a renewal does not read the Lease`() async throws {
        try await Self.holding([Self.lease("run-2", renewed: AutoAdvancingClock().now)]) { client, api, time in
            try await time.sleep(until: time.now + .seconds(5))
            let seen2 = try await client.evict(pod: Self.pod, uid: "u")
            #expect(seen2 == .admitted)
            #expect(api.requests(Self.get).count == 1)
        }
    }

    @Test func `a later write reads the Lease first, and one read covers the following writes`() async throws {
        try await Self.holding([Self.lease("run-1", renewed: AutoAdvancingClock().now)]) { client, api, time in
            try await time.sleep(until: time.now + .seconds(6))
            for _ in 0..<3 {
                let seen = try await client.evict(pod: Self.pod, uid: "u")
                #expect(seen == .admitted)
            }
            #expect(api.requests(Self.get).count == 2)
            #expect(api.requests(Self.evict).count == 3)
        }
    }

    static let writes: [(String, @Sendable (KubernetesClient) async throws -> Void)] = [
        ("evict", { _ = try await $0.evict(pod: pod, uid: "u") }),
        ("delete", { _ = try await $0.delete(pod: pod, uid: "u") }),
        ("cordon", { _ = try await $0.cordon(node: "n1", owner: "run-1") }),
        ("mark", { try await $0.addPreferNoScheduleTaint(node: "n1", owner: "run-1") }),
    ]

    @Test(arguments: 0..<4)
    func `a write after another run took the lease is not sent, and names that run`(index: Int) async throws {
        try await Self.holding([Self.lease("run-2", renewed: AutoAdvancingClock().now)]) { client, api, time in
            try await time.sleep(until: time.now + .seconds(6))
            for _ in 0..<2 {
                let error = await #expect(throws: ClusterAPIError.self) { try await Self.writes[index].1(client) }
                #expect(
                    error
                        == .refused(
                            "the cluster lock was taken over by run-2, so this run stopped immediately and made no further changes"
                        )
                )
            }
            #expect(api.requests.allSatisfy { !["PATCH", "DELETE"].contains($0.method) })
            #expect(api.requests(Self.evict).isEmpty)
        }
    }

    @Test func `an expired Lease is renewed before the next write`() async throws {
        try await Self.holding([Self.lease("run-1", renewed: AutoAdvancingClock().now)]) { client, api, time in
            try await time.sleep(until: time.now + .seconds(31))
            let seen3 = try await client.evict(pod: Self.pod, uid: "u")
            #expect(seen3 == .admitted)
            #expect(api.requests(Self.put).count == 1)
        }
    }

    @Test func `an expired Lease is renewed only once for many concurrent writes`() async throws {
        try await Self.holding([Self.lease("run-1", renewed: AutoAdvancingClock().now)]) { client, api, time in
            try await time.sleep(until: time.now + .seconds(31))
            try await withThrowingTaskGroup(of: EvictionOutcome.self) { group in
                for _ in 0..<12 { group.addTask { try await client.evict(pod: Self.pod, uid: "u") } }
                for try await outcome in group { #expect(outcome == .admitted) }
            }
            #expect(api.requests(Self.put).count == 1)
        }
    }

    @Test func `after a watch shows another holder, the next write reads the Lease first`() async throws {
        try await Self.holding([Self.lease("run-2", renewed: AutoAdvancingClock().now)]) { client, api, _ in
            client.lease.writeGuard.recordWatchedHolder("run-2")
            await #expect(throws: ClusterAPIError.self) { try await client.evict(pod: Self.pod, uid: "u") }
            #expect(api.requests(Self.evict).isEmpty)
        }
    }

    @Test func `an outdated holder from a watch does not block a write`() async throws {
        try await Self.holding([Self.lease("run-1", renewed: AutoAdvancingClock().now)]) { client, _, _ in
            client.lease.writeGuard.recordWatchedHolder("run-0")
            let seen4 = try await client.evict(pod: Self.pod, uid: "u")
            #expect(seen4 == .admitted)
        }
    }

    @Test func `a released Lease blocks no write`() async throws {
        try await Self.holding([Self.lease("run-1", renewed: AutoAdvancingClock().now)]) { client, api, time in
            try await client.releaseLease(holder: "run-1")
            try await time.sleep(until: time.now + .seconds(60))
            let seen5 = try await client.evict(pod: Self.pod, uid: "u")
            #expect(seen5 == .admitted)
            #expect(api.requests(Self.get).count == 2)
        }
    }
}
