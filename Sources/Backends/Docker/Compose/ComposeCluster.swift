import BackendAPI
package import Support
import Synchronization

/// Machines with a Docker engine each, on which Compose runs the same projects, and perhaps a balancer before them.
///
/// Nothing moves there. A host leaves the balancer, its containers stop in the order of their needs, and the same containers
/// come back afterwards: never others, as a new deployment would bring them.
package final class ComposeCluster: Sendable {
    let clients: [ComposeHostClient]
    let time: any WallClock
    let balancer: (any LoadBalancer)?
    private let addresses: [String: String]
    private let states: Mutex<[String: ComposeHostState]>
    let fence = LeaseFence()
    /// Hosts whose return this process has given up, so that it does not wait for them a second time.
    let timedOutHosts = Mutex<Set<String>>([])
    /// Containers that this process has started again, until their host leaves once more.
    let restartedContainers = Mutex<Set<String>>([])

    /// - Parameters:
    ///   - routes: to the engine of each host, whose name is the host's.
    ///   - addresses: of the hosts, where they are known.
    package static func connect(
        by routes: [any DockerRoute],
        addresses: [String: String],
        balancer: (any LoadBalancer)?,
        time: some WallClock
    ) async throws -> ComposeCluster {
        let hosts = ComposeCluster(routes, addresses, balancer, time)
        // A wrong name is told before anything is planned; a host that is down is one that is not Ready.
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
        _ routes: [any DockerRoute],
        _ addresses: [String: String],
        _ balancer: (any LoadBalancer)?,
        _ time: some WallClock
    ) {
        clients = routes.map { ComposeHostClient($0) }
        (self.addresses, self.balancer, self.time) = (addresses, balancer, time)
        states = Mutex([:])
    }

    package func shutdown() async { for link in clients { await link.close() } }

    func client(_ host: String) -> ComposeHostClient? { clients.first { $0.name == host } }

    // MARK: Looking

    /// All hosts, side by side.
    func refreshAll() async -> [ComposeHostState] {
        await withTaskGroup(of: Void.self) { group in
            for link in clients { group.addTask { _ = await self.refresh(link) } }
        }
        return lastStates
    }

    /// What was seen last, in the order of the settings.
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
            // SIGKILL may come from `docker stop` or from the kernel, and the list does not say which.
            for index in state.containers.indices where state.containers[index].exitCode == 137 {
                let container = try await link.read("/containers/\(state.containers[index].id)/json")
                state.containers[index].ranOutOfMemory = container["State"]["OOMKilled"].isTrue
            }
            state.unmanagedContainers = containers.compactMap(ComposeContainer.unmanagedName).sorted()
            state.maintenance = HostMaintenanceMarkers(volumes: try await link.read("/volumes")["Volumes"].elements)
            state.isReachable = true
        } catch {
            DebugLog.dropped(error)
            // What it ran is still wanted, and may run: only its engine can say that a container has stopped.
            state.isReachable = false
        }
        state.restarted = restartedContainers.withLock { $0 }
        let new = state
        states.withLock { $0[link.name] = new }
        return state
    }

    private func connectionError() async -> any Error {
        guard let first = clients.first else { return ClusterAPIError.refused("compose: names no host") }
        do {
            _ = try await first.read("/info")
            return ClusterAPIError.unreachable("\(first.name): its Docker engine does not answer")
        } catch { return error }
    }
}
