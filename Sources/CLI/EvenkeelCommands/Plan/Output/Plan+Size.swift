import ClusterModel
import Planning

extension Plan {
    /// True if a run of the plan has anything to do.
    var hasWork: Bool { !waves.isEmpty || !tasks.isEmpty }

    var nodeAndMachineCount: LocalizableMessage { .count(nodes: nodes.count, machines: request.machines.count) }
}

extension LocalizableMessage {
    /// A text such as `9 nodes and 3 machines`.
    static func count(nodes: Int, machines: Int) -> LocalizableMessage {
        if machines == 0 { return "\(nodes, "node")" }
        return nodes == 0 ? "\(machines, "machine")" : "\(nodes, "node") and \(machines, "machine")"
    }
}
