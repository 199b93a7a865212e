package import ClusterModel
import PlanModel

extension Plan {
    /// True if a run of the plan has anything to do.
    package var hasWork: Bool { !waves.isEmpty || !tasks.isEmpty }

    package var nodeAndMachineCount: LocalizableMessage { .count(nodes: nodes.count, machines: request.machines.count) }
}

extension LocalizableMessage {
    /// A text such as `9 nodes and 3 machines`.
    package static func count(nodes: Int, machines: Int) -> LocalizableMessage {
        let nodeText: LocalizableMessage = nodes == 1 ? "1 node" : "\(nodes) nodes"
        let machineText: LocalizableMessage = machines == 1 ? "1 machine" : "\(machines) machines"
        if machines == 0 { return nodeText }
        return nodes == 0 ? machineText : "\(nodeText) and \(machineText)"
    }
}
