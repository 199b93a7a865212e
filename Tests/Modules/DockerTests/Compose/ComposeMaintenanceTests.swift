import BackendAPI
import ClusterModel
import Synchronization
import TestBackendContract
import TestClocks
import Testing

@testable import Docker

/// Drains and uncordons a Compose host with the same calls that a run makes.
struct ComposeMaintenanceTests {
    private static let gone = PodID(namespace: "shop", name: "any")

    @Test(arguments: BackendContract.allCases)
    func `Compose hosts fulfill the backend contract`(rule: BackendContract) async throws {
        try await FakeComposeEngine.serve(["web"]) { engine, hosts async throws in
            let time = try #require(hosts.time as? AutoAdvancingClock)
            let other = try await ComposeCluster.connect(by: [engine], addresses: [:], balancer: nil, time: time)
            try await rule.check(at: BackendContract.ClientPair(hosts, other, node: "web-1", time: time))
            await other.shutdown()
        }
    }

    @Test func `a run whose lock was broken neither stops a container nor starts one`() async throws {
        try await FakeComposeEngine.serve(["cache", "web"]) { engine, hosts async throws in
            _ = try await hosts.acquireLease(holder: "run-1", duration: .seconds(30))
            _ = try await hosts.cordon(node: "web-1", owner: "run-1")
            #expect(try await hosts.evict(pod: Self.gone, uid: "web") == .admitted)
            #expect(try await hosts.breakLock(of: "run-1") == nil)
            let refusal = ClusterAPIError.leaseLost(to: "")
            await #expect(throws: refusal) { try await hosts.evict(pod: Self.gone, uid: "cache") }
            await #expect(throws: refusal) { try await hosts.uncordon(node: "web-1", owner: "run-1") }
            #expect(engine.running == ["cache"])
        }
    }

    @Test func `a job that exits just before it is stopped is not started again`() async throws {
        try await FakeComposeEngine.serve(["job", "web"]) { engine, hosts async throws in
            engine.state.withLock { $0.endsFirst = ["job"] }
            _ = try await hosts.cordon(node: "web-1", owner: "run-1")
            for id in ["job", "web"] { _ = try await hosts.evict(pod: Self.gone, uid: id) }
            #expect(engine.running.isEmpty)
            _ = try await hosts.uncordon(node: "web-1", owner: "run-1")
            try await hosts.waitForReturningNodes()
            #expect(engine.state.withLock { $0.started } == ["web"])
            #expect(engine.state.withLock { $0.volumes.isEmpty })
        }
    }

    @Test func `a container is restarted even if it was stopped twice`() async throws {
        try await FakeComposeEngine.serve(["web"]) { engine, hosts async throws in
            _ = try await hosts.cordon(node: "web-1", owner: "run-1")
            let link = try #require(hosts.client("web-1"))
            // The second call may come from a resumed run, when the container is already stopped.
            for _ in 1...2 { try await link.stop("web") }
            _ = try await hosts.uncordon(node: "web-1", owner: "run-1")
            #expect(engine.running == ["web"])
        }
    }

    @Test func `a container that was started on a host in maintenance comes back with it`() async throws {
        try await FakeComposeEngine.serve(["web"]) { engine, hosts async throws in
            _ = try await hosts.cordon(node: "web-1", owner: "run-1")
            engine.state.withLock { $0.containers["new"] = true }
            _ = try await hosts.snapshot()
            for id in ["new", "web"] { #expect(try await hosts.evict(pod: Self.gone, uid: id) == .admitted) }
            _ = try await hosts.uncordon(node: "web-1", owner: "run-1")
            #expect(engine.running == ["new", "web"])
        }
    }

    @Test(arguments: [true, false]) func `a leftover maintenance marker of a killed run is removed`(
        _ isRun: Bool
    ) async throws {
        try await FakeComposeEngine.serve(["web"]) { engine, hosts async throws in
            let link = try #require(hosts.client("web-1"))
            _ = try await link.createMarker(ComposeHostMaintenanceState.returningVolumeName, [:])
            #expect(try await hosts.snapshot().pods.allSatisfy(\.ready))
            if isRun {
                try await hosts.waitForReturningNodes()
            } else {
                _ = try await hosts.uncordon(node: "web-1", cordonedBy: nil)
            }
            #expect(engine.state.withLock { $0.volumes.isEmpty })
        }
    }

    @Test func `connecting fails if a host is listed twice`() async throws {
        try await FakeComposeEngine.serve(["web"]) { engine, hosts async throws in
            await #expect(throws: ClusterAPIError.self) {
                _ = try await ComposeCluster.connect(
                    by: [engine, engine],
                    addresses: [:],
                    balancer: nil,
                    time: hosts.time
                )
            }
        }
    }

    @Test func `the cluster identity is unknown while a host is unreachable`() async throws {
        try await FakeComposeEngine.serve(["web"]) { engine, hosts async throws in
            #expect(try await hosts.identity() == "engine-1")
            let routes: [any DockerEngineConnector] = [engine, LocalDockerEngine(socket: "/tmp/evenkeel-nobody")]
            let partly = try await ComposeCluster.connect(by: routes, addresses: [:], balancer: nil, time: hosts.time)
            #expect(try await partly.identity() == nil)
            await partly.shutdown()
        }
    }
}
