import ClusterModel
import Rollout

/// Turns changes of the nodes' Ready conditions into events for the journal.
struct NodeReadyConditionTracker {
    /// The nodes that were Ready when they were last seen.
    private var ready: Set<String> = []
    /// Nodes that the journal shows as NotReady.
    private var recordedNotReady: Set<String> = []

    mutating func apply(_ event: RunEvent) {
        if case .nodeNotReady(let node, _, _) = event { recordedNotReady.insert(node) }
        if case .nodeReadyAgain(let node) = event { recordedNotReady.remove(node) }
    }

    /// Returns the journal event for a change of the node's Ready condition.
    ///
    /// Nil if the node is already NotReady when first seen. It might be new, or might have been down for long.
    mutating func event(for node: Node, inMaintenance: Bool) -> RunEvent? {
        if node.ready {
            ready.insert(node.name)
            return recordedNotReady.contains(node.name) ? .nodeReadyAgain(node: node.name) : nil
        }
        guard ready.remove(node.name) != nil else { return nil }
        return .nodeNotReady(node: node.name, message: node.notReadyMessage, inMaintenance: inMaintenance)
    }
}
