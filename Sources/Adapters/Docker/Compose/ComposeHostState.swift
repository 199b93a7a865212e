/// The last known state of one Compose host.
struct ComposeHostState: Hashable, Sendable {
    var name: String
    /// False while the engine does not answer. The other properties then keep their last known values.
    var isReachable = false
    var address: String?
    /// The Docker engine's response to `GET /info`.
    var info: JSONValue = .null
    var containers: [ComposeContainer] = []
    /// The names of running containers that belong to no Compose service.
    var unmanagedContainers: [String] = []
    var maintenance: ComposeHostMaintenanceState?
    /// The containers that this Evenkeel process has restarted after the host's maintenance.
    var restartedContainers: Set<String> = []

    /// Returns an error message if the host list names one machine twice. The machine would count as two hosts.
    static func duplicateMessage(among hosts: [ComposeHostState]) -> String? {
        var names: Set<String> = []
        var engines: [[String]: String] = [:]
        for host in hosts {
            if !names.insert(host.name).inserted {
                return
                    """
                    the host \(host.name) is listed twice: remove the duplicate, or give each machine a unique name \
                    in ~/.ssh/config
                    """
            }
            // Cloned machines might share an engine ID, so compare their host names too.
            let engine = [host.info["ID"].text, host.info["Name"].text]
            if engine[0].isEmpty { continue }
            if let other = engines.updateValue(host.name, forKey: engine) {
                return "\(other) and \(host.name) are the same machine (same Docker engine): remove one of them"
            }
        }
        return nil
    }

    /// The containers that should be running: those that run now, and those that Evenkeel stopped for the maintenance.
    /// For an unreachable host, the last known state is used.
    var desiredContainers: [ComposeContainer] {
        containers.filter { $0.isRunning || maintenance?.stopped.contains($0.id) == true }
    }

    /// The containers that have exited, except those that Evenkeel stopped for the maintenance.
    var exitedContainers: [ComposeContainer] {
        containers.filter { $0.exitCode != nil && maintenance?.stopped.contains($0.id) != true }
    }

    /// The containers that do not work yet after the maintenance. Those in `ready` can start now, because their
    /// dependencies are up.
    func unrecoveredContainers() -> (all: [ComposeContainer], ready: [ComposeContainer]) {
        let known = maintenance.map { $0.previouslyRunning.union($0.stopped) } ?? []
        let returning = desiredContainers.filter { known.contains($0.id) }
        let ready = returning.filter { container in
            !container.isRunning && !hasRecovered(container)
                && returning.allSatisfy { other in
                    if other.project != container.project || !container.dependencies.contains(other.service) {
                        return true
                    }
                    return hasRecovered(other)
                        || other.isRunning && container.startedDependencies.contains(other.service)
                }
        }
        return (returning.filter { !hasRecovered($0) }, ready)
    }

    /// True if the container works as well as before the maintenance. A one-time job only needs to exit successfully.
    private func hasRecovered(_ container: ComposeContainer) -> Bool {
        if container.isHealthy { return true }
        guard container.isRunning else { return container.hasSucceeded && restartedContainers.contains(container.id) }
        return maintenance?.previouslyUnhealthy.contains(container.id) == true
            || maintenance?.previouslyRunning.contains(container.id) != true
    }

    /// Returns this container and all containers that depend on it, in the order for stopping them. This container
    /// comes last.
    func stopOrder(with container: ComposeContainer) -> [ComposeContainer] {
        var order: [ComposeContainer] = []
        var seen: Set<String> = []
        func visit(_ next: ComposeContainer) {
            // Skip a container that was already visited, so that a dependency cycle cannot cause an endless loop.
            guard seen.insert(next.id).inserted else { return }
            for dependent in containers
            where dependent.isRunning && dependent.project == next.project
                && dependent.dependencies.contains(next.service)
            {
                visit(dependent)
            }
            order.append(next)
        }
        visit(container)
        return order
    }
}

/// The maintenance state of a host. Stored in the labels of empty Docker volumes, because a Docker engine offers
/// clients no other place for their data.
struct ComposeHostMaintenanceState: Hashable, Sendable {
    static let name = "evenkeel-maintenance"
    /// While this volume exists, the host's containers are restarting after the maintenance.
    static let returningVolumeName = "evenkeel-returning"
    /// A volume with this prefix and a container ID marks a container that Evenkeel must restart.
    static let stoppedVolumePrefix = "evenkeel-stopped-"
    static let ownerLabel = "evenkeel.cordoned-by"
    static let containersLabel = "evenkeel.containers"
    static let unhealthyLabel = "evenkeel.unhealthy"

    /// The run that has cordoned the host. Nil if no run is recorded.
    var owner: String?
    /// The containers that were running before the maintenance.
    var previouslyRunning: Set<String>
    /// The containers that were already unhealthy before the maintenance.
    var previouslyUnhealthy: Set<String>
    /// The containers that Evenkeel has stopped.
    var stopped: Set<String> = []
    var isReturning: Bool
    /// True if the host is back in service, but the run stopped before it had deleted all marker volumes.
    var hasOnlyCleanupLeft = false

    /// Reads a host's maintenance state from the result of `GET /volumes`. Nil if the host is not in maintenance.
    init?(volumes: [JSONValue]) {
        let names = volumes.map { $0["Name"].text }
        let volume = volumes.first { $0["Name"].text == Self.name }
        guard volume != nil || names.contains(Self.returningVolumeName) else { return nil }
        self.init(labels: volume?["Labels"].labels ?? [:])
        isReturning = names.contains(Self.returningVolumeName)
        hasOnlyCleanupLeft = volume == nil
        stopped = Set(
            names.filter { $0.hasPrefix(Self.stoppedVolumePrefix) }.map {
                String($0.dropFirst(Self.stoppedVolumePrefix.count))
            }
        )
    }

    init(labels: [String: String]) {
        owner = labels[Self.ownerLabel]
        previouslyRunning = Self.names(labels[Self.containersLabel])
        previouslyUnhealthy = Self.names(labels[Self.unhealthyLabel])
        isReturning = false
    }

    private static func names(_ label: String?) -> Set<String> {
        Set((label ?? "").split(separator: ",").map(String.init))
    }
}
