package import ClusterModel
package import Config
package import NodeAPI
package import NodeAccess

/// The user's probes and the load balancer, as a run and the agent ask them. They have their own SSH connections.
package struct ServiceObservers {
    private let probes: ProbeObserver?
    private let balancer: HAProxyObserver?

    package init(
        _ settings: Settings,
        balancer: LoadBalancerSettings?,
        _ access: SSHAccessResolver,
        in cluster: Cluster
    ) async throws {
        probes = try await ProbeObserver.open(settings, access, in: cluster)
        self.balancer = try await HAProxyObserver.open(balancer, access, nodes: cluster.nodes.map(\.name))
    }

    package var all: [any ServiceObserver] {
        let observers: [(any ServiceObserver)?] = [probes, balancer]
        return observers.compactMap { $0 }
    }

    package func close() async {
        await probes?.close()
        await balancer?.close()
    }
}
