import ClusterModel
package import Rollout

/// A line of the record of machines, and all machines of a run that have it.
package struct ChangeOnMachines: Hashable, Sendable, Codable {
    package var change: MachineChange
    package var nodes: [String]

    /// Nil if the run has compared no machine.
    static func all(in timeline: RunTimeline, on isIncluded: (String) -> Bool = { _ in true }) -> [ChangeOnMachines]? {
        var (order, nodes) = ([MachineChange](), [MachineChange: Set<String>]())
        for node in timeline.events.compactMap(\.event.node).withoutRepeats where isIncluded(node) {
            for change in timeline.work[node]?.machine.changes ?? [] {
                if nodes[change] == nil { order.append(change) }
                nodes[change, default: []].insert(node)
            }
        }
        if order.isEmpty { return nil }
        return MachineChange.Kind.allCases.flatMap { kind in order.filter { $0.kind == kind } }
            .map { ChangeOnMachines(change: $0, nodes: nodes[$0, default: []].sorted()) }
    }
}

extension AvailabilityReport {
    var changesByMachine: [(run: String, node: String, change: MachineChange)] {
        runs.flatMap { run in (run.changes ?? []).flatMap { line in line.nodes.map { (run.id, $0, line.change) } } }
    }
}
