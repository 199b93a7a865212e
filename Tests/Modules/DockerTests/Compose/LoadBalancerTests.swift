import BackendAPI
import ClusterModel
import Synchronization
import Testing

@testable import Docker

struct LoadBalancerTests {
    /// A fake load balancer with the given server names. Like HAProxy, it silently accepts commands for unknown
    /// servers.
    private final class FakeLoadBalancer: NodeLoadBalancer {
        private let servers: Set<String>
        let out = Mutex<[String]>([])

        init(_ servers: Set<String>) { self.servers = servers }

        func startDraining(_ host: String) async throws { out.withLock { $0.append(host) } }
        func finishDraining(_ host: String) async throws -> Bool {
            out.withLock { $0.append("\(host) is shut") }
            return true
        }
        func enable(_ host: String) async throws {}
        func knowsAny(of hosts: [String]) async throws -> Bool { !servers.isDisjoint(with: hosts) }
    }

    @Test func `cordon fails if the load balancer knows no host, and plan and doctor warn about it`() async throws {
        let balancer = FakeLoadBalancer(["app1"])
        try await FakeComposeEngine.serve(["web"], balancer: balancer) { engine, hosts async throws in
            await #expect(throws: ClusterAPIError.self) { _ = try await hosts.cordon(node: "web-1", owner: "run-1") }
            #expect(balancer.out.withLock { $0.isEmpty } && engine.state.withLock { $0.volumes.isEmpty })
            #expect(
                try await hosts.snapshot().notes.contains {
                    "\($0)".contains("no host matches a server name in the load balancer")
                }
            )
            let problems = try await hosts.healthReport().problems
            #expect(problems.contains { $0.fix.contains("balancer.servers") }, "\(problems)")
        }
    }

    @Test func `a host with stopped containers stays closed to traffic when its run is resumed`() async throws {
        let balancer = FakeLoadBalancer(["web-1"])
        try await FakeComposeEngine.serve(["web"], balancer: balancer) { _, hosts async throws in
            _ = try await hosts.cordon(node: "web-1", owner: "run-1")
            _ = try await hosts.evict(pod: PodID(namespace: "shop", name: "any"), uid: "web")
            #expect(try await hosts.cordon(node: "web-1", owner: "run-1") == .alreadyOurs)
            #expect(balancer.out.withLock { $0 } == ["web-1", "web-1 is shut", "web-1", "web-1 is shut"])
        }
    }

    @Test func `cordon removes a host from a load balancer that knows some of the hosts`() async throws {
        let balancer = FakeLoadBalancer(["web-1"])
        try await FakeComposeEngine.serve(["web"], balancer: balancer) { _, hosts async throws in
            #expect(try await hosts.cordon(node: "web-1", owner: "run-1") == .cordoned)
            #expect(balancer.out.withLock { $0 } == ["web-1"])
            #expect(try await !hosts.healthReport().problems.contains { $0.fix.contains("balancer.servers") })
        }
    }
}
