import BackendAPI
package import Support
import Synchronization

/// Machines with a Docker engine each, on which Compose runs the same projects, and perhaps a balancer before them.
///
/// Nothing moves there. A host leaves the balancer, its containers stop in the order of their needs, and the same containers
/// come back afterwards: never others, as a new deployment would bring them.
package final class ComposeHosts: Sendable {
    let links: [HostLink]
    let time: any Timepiece
    let balancer: (any Balancer)?
    private let addresses: [String: String]
    private let states: Mutex<[String: HostState]>
    let fence = Fence()
    /// Hosts whose return this process has given up, so that it does not wait for them a second time.
    let late = Mutex<Set<String>>([])
    /// Containers that this process has started again, until their host leaves once more.
    let restarted = Mutex<Set<String>>([])

    /// - Parameters:
    ///   - routes: to the engine of each host, whose name is the host's.
    ///   - addresses: of the hosts, where they are known.
    package static func connect(
        by routes: [any EngineRoute],
        addresses: [String: String],
        balancer: (any Balancer)?,
        time: some Timepiece
    ) async throws -> ComposeHosts {
        let hosts = ComposeHosts(routes, addresses, balancer, time)
        // A wrong name is told before anything is planned; a host that is down is one that is not Ready.
        let seen = await hosts.look()
        guard seen.contains(where: \.isReachable) else {
            let trouble = await hosts.trouble()
            await hosts.shutdown()
            throw trouble
        }
        if let trouble = HostState.repetition(among: seen) {
            await hosts.shutdown()
            throw ControlError.refused("compose.hosts: \(trouble)")
        }
        return hosts
    }

    private init(
        _ routes: [any EngineRoute],
        _ addresses: [String: String],
        _ balancer: (any Balancer)?,
        _ time: some Timepiece
    ) {
        links = routes.map { HostLink($0) }
        (self.addresses, self.balancer, self.time) = (addresses, balancer, time)
        states = Mutex([:])
    }

    package func shutdown() async { for link in links { await link.close() } }

    func link(_ host: String) -> HostLink? { links.first { $0.name == host } }

    // MARK: Looking

    /// All hosts, side by side.
    func look() async -> [HostState] {
        await withTaskGroup(of: Void.self) { group in
            for link in links { group.addTask { _ = await self.look(at: link) } }
        }
        return present
    }

    /// What was seen last, in the order of the settings.
    var present: [HostState] {
        let seen = states.withLock { $0 }
        return links.map { seen[$0.name] ?? HostState(name: $0.name, address: addresses[$0.name]) }
    }

    @discardableResult
    func look(at link: HostLink) async -> HostState {
        var state = states.withLock { $0[link.name] } ?? HostState(name: link.name, address: addresses[link.name])
        do {
            state.info = try await link.read("/info")
            let containers = try await link.read("/containers/json?all=1").elements
            state.containers = containers.compactMap { ComposeContainer(json: $0) }
            // SIGKILL may come from `docker stop` or from the kernel, and the list does not say which.
            for index in state.containers.indices where state.containers[index].exitCode == 137 {
                let container = try await link.read("/containers/\(state.containers[index].id)/json")
                state.containers[index].ranOutOfMemory = container["State"]["OOMKilled"].isTrue
            }
            state.strangers = containers.compactMap(ComposeContainer.stranger).sorted()
            state.note = MaintenanceNote(volumes: try await link.read("/volumes")["Volumes"].elements)
            state.isReachable = true
        } catch {
            DebugLog.dropped(error)
            // What it ran is still wanted, and may run: only its engine can say that a container has stopped.
            state.isReachable = false
        }
        state.restarted = restarted.withLock { $0 }
        let new = state
        states.withLock { $0[link.name] = new }
        return state
    }

    private func trouble() async -> any Error {
        guard let first = links.first else { return ControlError.refused("compose: names no host") }
        do {
            _ = try await first.read("/info")
            return ControlError.unreachable("\(first.name): its Docker engine does not answer")
        } catch { return error }
    }
}
