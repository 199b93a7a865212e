package import BackendAPI
package import Support
import Synchronization

/// The backend for Docker hosts that run the same Compose projects, optionally behind a load balancer.
///
/// Containers never move to another host. For its maintenance, a host is taken out of the load balancer, and its
/// containers stop in dependency order. Afterwards the same containers restart; none are redeployed.
package final class ComposeCluster: Sendable {
    let clients: [ComposeHostClient]
    let time: any WallClock
    let balancer: (any NodeLoadBalancer)?
    private let addresses: [String: String]
    private let states: Mutex<[String: ComposeHostState]>
    let fence = LeaseWriteGuard()
    /// The uncordoned hosts that did not come back into service in time. This process does not wait for them again.
    let timedOutHosts = Mutex<Set<String>>([])
    /// The containers that this process has restarted since their host was last cordoned.
    let restartedContainers = Mutex<Set<String>>([])

    /// Connects to the Docker engines of the Compose hosts, and creates the backend.
    ///
    /// - Parameters:
    ///   - routes: one connection route to each host's Docker engine, named after the host.
    ///   - addresses: the known addresses, by host name.
    package static func connect(
        by routes: [any DockerEngineConnector],
        addresses: [String: String],
        balancer: (any NodeLoadBalancer)?,
        time: some WallClock
    ) async throws -> ComposeCluster {
        let hosts = ComposeCluster(routes, addresses, balancer, time)
        // Fail at once if no host answers, so that wrong host names are reported before planning. If only some hosts
        // are down, they count as NotReady.
        let seen = await hosts.refreshAll()
        guard seen.contains(where: \.isReachable) else {
            let problem = await hosts.connectionError()
            await hosts.shutdown()
            throw problem
        }
        if let problem = ComposeHostState.duplicateMessage(among: seen) {
            await hosts.shutdown()
            throw ClusterAPIError.refused("compose.hosts: \(problem)")
        }
        return hosts
    }

    private init(
        _ routes: [any DockerEngineConnector],
        _ addresses: [String: String],
        _ balancer: (any NodeLoadBalancer)?,
        _ time: some WallClock
    ) {
        clients = routes.map { ComposeHostClient($0) }
        (self.addresses, self.balancer, self.time) = (addresses, balancer, time)
        states = Mutex([:])
    }

    package func shutdown() async { for link in clients { await link.close() } }

    func client(_ host: String) -> ComposeHostClient? { clients.first { $0.name == host } }

    // MARK: Reading

    /// Polls all hosts concurrently.
    func refreshAll() async -> [ComposeHostState] {
        await withTaskGroup(of: Void.self) { group in
            for link in clients { group.addTask { _ = await self.refresh(link) } }
        }
        return lastStates
    }

    /// The last known state of each host, in the order in which the settings list the hosts.
    var lastStates: [ComposeHostState] {
        let seen = states.withLock { $0 }
        return clients.map { seen[$0.name] ?? ComposeHostState(name: $0.name, address: addresses[$0.name]) }
    }

    @discardableResult
    func refresh(_ link: ComposeHostClient) async -> ComposeHostState {
        var state =
            states.withLock { $0[link.name] } ?? ComposeHostState(name: link.name, address: addresses[link.name])
        do {
            state.info = try await link.read("/info")
            let containers = try await link.read("/containers/json?all=1").elements
            state.containers = containers.compactMap { ComposeContainer(json: $0) }
            // Exit code 137 (SIGKILL) can come from `docker stop` or from the OOM killer. The container list does not
            // show which, so inspect the container.
            for index in state.containers.indices where state.containers[index].exitCode == 137 {
                let container = try await link.read("/containers/\(state.containers[index].id)/json")
                state.containers[index].ranOutOfMemory = container["State"]["OOMKilled"].isTrue
            }
            state.unmanagedContainers = containers.compactMap(ComposeContainer.unmanagedName).sorted()
            state.maintenance = ComposeHostMaintenanceState(
                volumes: try await link.read("/volumes")["Volumes"].elements
            )
            state.isReachable = true
        } catch {
            DebugLog.dropped(error)
            // Mark the host as unreachable, but keep its last known containers. They might still be running, and only
            // the Docker engine can report that they have stopped.
            state.isReachable = false
        }
        state.restartedContainers = restartedContainers.withLock { $0 }
        let new = state
        states.withLock { $0[link.name] = new }
        return state
    }

    private func connectionError() async -> any Error {
        guard let first = clients.first else { return ClusterAPIError.refused("no hosts are listed in compose.hosts") }
        do {
            _ = try await first.read("/info")
            return ClusterAPIError.unreachable("the Docker engine on \(first.name) is unreachable")
        } catch { return error }
    }
}
