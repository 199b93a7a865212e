import ClusterModel
import Planning

/// What is done on all nodes before the first of them leaves service.
extension RunStateMachine {
    /// So many nodes are prepared at once: they may all fetch the same images.
    private static let preparedAtOnce = 16

    /// Nil where all nodes that are still to come are prepared.
    func preparation(_ view: LiveCluster) -> [RunEffect]? {
        if outline.prepares.isEmpty { return nil }
        // On the way through several versions a node stands there more than once.
        var seen: Set<String> = []
        let waiting = outline.waves.dropFirst(waveIndex).flatMap(\.nodes).filter { node in
            seen.insert(node).inserted && outline.prepares.contains(node) && !prepared.contains(node)
                && nodes[node]?.phase == .waiting
                // One that is gone is skipped when its wave comes.
                && view.node(node) != nil
        }
        let busy = inFlight.onAnyNode.count { if case .prepare = $0 { true } else { false } }
        let next = waiting.filter { inFlight.effects(on: $0).isEmpty }.prefix(Self.preparedAtOnce - busy)
        return waiting.isEmpty ? nil : next.map { .prepare(node: $0) }
    }

    /// Why nothing goes on without the node that the others follow; nil where it is not that one.
    func loss(of node: String, because reason: String) -> String? {
        node == outline.leader ? "\(node), which the other nodes follow, \(reason)" : nil
    }
}
