/// What a manager knows of the swarm, as it answered.
struct SwarmState: Hashable, Sendable {
    var nodes: [SwarmNode]
    var services: [SwarmService]
    /// All that live; of the others perhaps some.
    var tasks: [SwarmTask]
    /// `GET /swarm`.
    var swarm: JSONValue = .null
    /// Whether an image has a health check, as far as the manager that was asked has the image.
    var imageChecks: [String: Bool] = [:]

    var hosts: SwarmHostNames { SwarmHostNames(nodes) }
    var hasAutolock: Bool { swarm["Spec"]["EncryptionConfig"]["AutoLockManagers"].isTrue }

    func node(named name: String) -> SwarmNode? {
        guard let id = hosts.id(of: name) else { return nil }
        return nodes.first { $0.id == id }
    }

    func service(_ id: String) -> SwarmService? { services.first { $0.id == id } }

    /// Whether the task has been given up with its host, which cannot say any more that it has ended.
    func isLost(_ task: SwarmTask) -> Bool {
        task.isStopping && nodes.contains { $0.id == task.node && $0.isDown }
    }

    /// Whether any task has no place at present. Those of removed jobs stay for ever.
    var hasUnscheduledTask: Bool {
        tasks.contains { $0.node == nil && $0.isLive && !$0.isStopping && service($0.service) != nil }
    }

    /// Whether the host has been given back, but is not yet as it was before.
    func isReturning(_ node: SwarmNode) -> Bool {
        node.isAboutToReopen
            || node.availability == .active
                && services.contains { service in
                    [TemporaryServiceChange.pinLabel, TemporaryServiceChange.excludeLabel].contains {
                        service.labels[$0 + node.id] != nil
                    }
                }
    }
}
