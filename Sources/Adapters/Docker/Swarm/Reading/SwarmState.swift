/// The nodes, services and tasks of a swarm, as a manager reported them.
struct SwarmState: Hashable, Sendable {
    var nodes: [SwarmNode]
    var services: [SwarmService]
    /// All tasks that are running or might still start, and possibly some finished tasks.
    var tasks: [SwarmTask]
    /// The response of `GET /swarm`.
    var swarm: JSONValue = .null
    /// By reference. Covers only the images on the Swarm manager that Evenkeel asked.
    var images: [String: SwarmImage] = [:]

    var hosts: SwarmNodeNameLookup { SwarmNodeNameLookup(nodes) }
    var hasAutolock: Bool { swarm["Spec"]["EncryptionConfig"]["AutoLockManagers"].isTrue }

    func node(named name: String) -> SwarmNode? {
        guard let id = hosts.id(of: name) else { return nil }
        return nodes.first { $0.id == id }
    }

    func service(_ id: String) -> SwarmService? { services.first { $0.id == id } }

    /// True if Swarm wants the task to stop, but the task's host is down. The host then cannot report that the task has
    /// stopped.
    func isLost(_ task: SwarmTask) -> Bool {
        task.isStopping && nodes.contains { $0.id == task.node && $0.isDown }
    }

    /// True if any task is not yet scheduled to a host. Ignores the tasks of removed jobs, because Swarm keeps those
    /// tasks forever.
    var hasUnscheduledTask: Bool {
        tasks.contains { $0.node == nil && $0.isLive && !$0.isStopping && service($0.service) != nil }
    }

    /// True if the host was uncordoned, but is still inactive, or a service still has a temporary constraint for it.
    func isReturning(_ node: SwarmNode) -> Bool {
        node.isAboutToReopen
            || node.availability == .active
                && services.contains { service in
                    [
                        TemporarySwarmServiceDrainEdits.pinLabelPrefix,
                        TemporarySwarmServiceDrainEdits.excludeLabelPrefix,
                    ].contains {
                        service.labels[$0 + node.id] != nil
                    }
                }
    }
}
