import PlanModel

/// A summary of all nodes of a run. It is cached until a node makes progress, so that a decision in a large run does
/// not scan all nodes.
package struct NodeProgressCounts: Sendable {
    /// The nodes of the current wave that have not recovered yet. A node has recovered when it is maintained and its
    /// workloads are healthy again.
    package var unrecovered: [String]
    /// The nodes of all waves that have failed, or that a skip has left cordoned.
    package var leftForUser: [String]
    /// The number of nodes that are cordoned, or about to be.
    package var unavailable: Int
    /// The number of nodes that are finished or skipped.
    package var done: Int
    package var skipped: Int

    init(_ run: RecordedRun) {
        let nodes = run.nodes
        unrecovered = (run.currentWave?.nodes ?? []).filter { nodes[$0]?.phase != .recovered }
        leftForUser = nodes.filter { $0.value.phase == .failed || $0.value.isSkippedAndCordoned }.keys.sorted()
        unavailable = nodes.values.count { $0.isCordoned || $0.phase == .admitted }
        done = nodes.values.count { [.returned, .recovered, .skipped].contains($0.phase) }
        skipped = nodes.values.count { $0.phase == .skipped }
    }
}
