/// One host, as its engine answered last.
struct ComposeHostState: Hashable, Sendable {
    var name: String
    /// False while the engine does not answer; the rest is then what was seen before.
    var isReachable = false
    var address: String?
    /// `GET /info`.
    var info: JSONValue = .null
    var containers: [ComposeContainer] = []
    /// What runs there besides, by name.
    var unmanagedContainers: [String] = []
    var maintenance: HostMaintenanceMarkers?
    /// Containers that this process has started again since the maintenance.
    var restarted: Set<String> = []

    /// Which machine is there twice, and so would count as two, and what to do; nil where none is.
    static func duplicateMessage(among hosts: [ComposeHostState]) -> String? {
        var names: Set<String> = []
        var engines: [[String]: String] = [:]
        for host in hosts {
            if !names.insert(host.name).inserted {
                return
                    "\(host.name) is there twice: remove one, or give each machine a name of its own in ~/.ssh/config"
            }
            // Copies of a machine may share the engine's id, but have host names of their own.
            let engine = [host.info["ID"].text, host.info["Name"].text]
            if engine[0].isEmpty { continue }
            if let other = engines.updateValue(host.name, forKey: engine) {
                return "\(other) and \(host.name) are the same machine, with one Docker engine: remove one of them"
            }
        }
        return nil
    }

    /// Containers that are to run: those that do, and those that were stopped for the maintenance. Of a host that does not
    /// answer, those that ran when it last did.
    var desiredContainers: [ComposeContainer] {
        containers.filter { $0.isRunning || maintenance?.stopped.contains($0.id) == true }
    }

    /// Containers that have ended, but not for the maintenance.
    var exitedContainers: [ComposeContainer] {
        containers.filter { $0.exitCode != nil && maintenance?.stopped.contains($0.id) != true }
    }

    /// Those that still have to come back, of which the ones in `ready` can be started now.
    func missing() -> (all: [ComposeContainer], ready: [ComposeContainer]) {
        let known = maintenance.map { $0.containers.union($0.stopped) } ?? []
        let returning = desiredContainers.filter { known.contains($0.id) }
        let ready = returning.filter { container in
            !container.isRunning && !isBack(container)
                && returning.allSatisfy { other in
                    if other.project != container.project || !container.dependencies.contains(other.service) {
                        return true
                    }
                    return isBack(other) || other.isRunning && container.startedDependencies.contains(other.service)
                }
        }
        return (returning.filter { !isBack($0) }, ready)
    }

    /// What was not healthy before the maintenance only has to run after it. A job that has ended again has done its work.
    private func isBack(_ container: ComposeContainer) -> Bool {
        if container.isHealthy { return true }
        guard container.isRunning else { return container.hasSucceeded && restarted.contains(container.id) }
        return maintenance?.unhealthy.contains(container.id) == true
            || maintenance?.containers.contains(container.id) != true
    }

    /// What has to stop before this one, in order: whatever needs it, the outermost first.
    func stopOrder(with container: ComposeContainer) -> [ComposeContainer] {
        var order: [ComposeContainer] = []
        var seen: Set<String> = []
        func visit(_ next: ComposeContainer) {
            // A circle would have no end.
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

/// What is written on a host while it is in maintenance: a volume without data, as an engine keeps nothing else for others.
struct HostMaintenanceMarkers: Hashable, Sendable {
    static let name = "evenkeel-maintenance"
    /// A second one says that the maintenance is over and the containers come back.
    static let returnName = "evenkeel-returning"
    /// One more for each container that was told to stop, with its id: these are started again, and no others. What has ended
    /// by itself stays so.
    static let stoppedPrefix = "evenkeel-stopped-"
    static let ownerLabel = "evenkeel.cordoned-by"
    static let containersLabel = "evenkeel.containers"
    static let unhealthyLabel = "evenkeel.unhealthy"

    /// The run that has the host; nil where the note names none.
    var owner: String?
    /// The containers that ran before.
    var containers: Set<String>
    /// Those of them that were unhealthy.
    var unhealthy: Set<String>
    /// The containers that were told to stop.
    var stopped: Set<String> = []
    var isReturning: Bool
    /// The host serves again, and whoever took its notes away was stopped before the last one.
    var isOver = false

    /// - Parameter volumes: of `GET /volumes`.
    init?(volumes: [JSONValue]) {
        let names = volumes.map { $0["Name"].text }
        let volume = volumes.first { $0["Name"].text == Self.name }
        guard volume != nil || names.contains(Self.returnName) else { return nil }
        self.init(labels: volume?["Labels"].labels ?? [:])
        isReturning = names.contains(Self.returnName)
        isOver = volume == nil
        stopped = Set(
            names.filter { $0.hasPrefix(Self.stoppedPrefix) }.map { String($0.dropFirst(Self.stoppedPrefix.count)) }
        )
    }

    init(labels: [String: String]) {
        owner = labels[Self.ownerLabel]
        containers = Self.names(labels[Self.containersLabel])
        unhealthy = Self.names(labels[Self.unhealthyLabel])
        isReturning = false
    }

    private static func names(_ label: String?) -> Set<String> {
        Set((label ?? "").split(separator: ",").map(String.init))
    }
}
