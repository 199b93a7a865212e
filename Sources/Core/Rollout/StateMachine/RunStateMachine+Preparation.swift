import ClusterModel
import Planning

/// What is done on all nodes before the first of them leaves service.
extension RunStateMachine {
    /// So many nodes are prepared at once: they may all fetch the same images.
    private static let maxConcurrentPreparations = 16

    /// Nil where all nodes that are still to come are prepared.
    func preparation(_ cluster: LiveCluster) -> [RunEffect]? {
        if spec.nodesToPrepare.isEmpty { return nil }
        // On the way through several versions a node stands there more than once.
        var seen: Set<String> = []
        let waiting = spec.waves.dropFirst(waveIndex).flatMap(\.nodes).filter { node in
            seen.insert(node).inserted && spec.nodesToPrepare.contains(node) && !prepared.contains(node)
                && nodes[node]?.phase == .pending
                // One that is gone is skipped when its wave comes.
                && cluster.node(node) != nil
        }
        let busy = inFlight.nodeEffects.count { if case .prepare = $0 { true } else { false } }
        let next = waiting.filter { inFlight.effects(on: $0).isEmpty }.prefix(Self.maxConcurrentPreparations - busy)
        return waiting.isEmpty ? nil : next.map { .prepare(node: $0) }
    }

    /// Why nothing goes on without the node that the others follow; nil where it is not that one.
    func stopReason(forSkipped node: String, because reason: String) -> String? {
        node == spec.leader ? "\(node), which the other nodes follow, \(reason)" : nil
    }
}
