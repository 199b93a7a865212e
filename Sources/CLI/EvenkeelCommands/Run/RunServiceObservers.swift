import ClusterModel
import Config
import Execution
import Monitoring
import NodeAccess
import Operations

/// The user's probes and the load balancer, as a run asks them. They have their own SSH connections.
struct RunServiceObservers {
    private let probes: ProbeObserver?
    private let balancer: HAProxyObserver?

    init(_ launch: RunLauncher, in cluster: Cluster) async throws {
        let access = launch.request.access
        probes = try await ProbeObserver.open(launch.request.settings, access, in: cluster)
        balancer = try await HAProxyObserver.open(launch.loadBalancer, access, nodes: cluster.nodes.map(\.name))
    }

    var all: [any ServiceObserver] {
        let observers: [(any ServiceObserver)?] = [probes, balancer]
        return observers.compactMap { $0 }
    }

    func close() async {
        await probes?.close()
        await balancer?.close()
    }
}
