import ClusterModel
import Rollout

/// Turns changes of the nodes' Ready conditions into events for the journal.
struct ReadinessTracker {
    /// Nodes that were Ready when they were seen last.
    private var ready: Set<String> = []
    /// Nodes that the journal shows as NotReady.
    private var recordedNotReady: Set<String> = []

    mutating func apply(_ event: RunEvent) {
        if case .nodeNotReady(let node, _, _) = event { recordedNotReady.insert(node) }
        if case .nodeReadyAgain(let node) = event { recordedNotReady.remove(node) }
    }

    /// A node that is NotReady when it is first seen gets no event: it may be new, or was down before the run.
    mutating func event(for node: Node, inMaintenance: Bool) -> RunEvent? {
        if node.ready {
            ready.insert(node.name)
            return recordedNotReady.contains(node.name) ? .nodeReadyAgain(node: node.name) : nil
        }
        guard ready.remove(node.name) != nil else { return nil }
        return .nodeNotReady(node: node.name, message: node.notReadyMessage, inMaintenance: inMaintenance)
    }
}
