import ClusterModel
import Planning

/// Runs the playbook's preparation steps on all nodes before the first node is cordoned.
extension RunStateMachine {
    /// The maximum number of nodes that are prepared at the same time. The number is limited, because all nodes might
    /// pull the same images.
    private static let maxConcurrentPreparations = 16

    /// Returns the actions that prepare the next nodes before their drain. Nil if all remaining nodes are prepared.
    func preparationEffects(_ cluster: WatchedClusterCache) -> [RunEffect]? {
        if spec.nodesToPrepare.isEmpty { return nil }
        // List each node only once. In an upgrade through several versions, a node appears in more than one wave.
        var seen: Set<String> = []
        let waiting = spec.waves.dropFirst(waveIndex).flatMap(\.nodes).filter { node in
            seen.insert(node).inserted && spec.nodesToPrepare.contains(node) && !preparedNodes.contains(node)
                && nodes[node]?.phase == .pending
                // Do not prepare a node that was deleted from the cluster. The run skips that node when its wave comes.
                && cluster.node(node) != nil
        }
        let busy = inFlight.nodeEffects.count { if case .prepare = $0 { true } else { false } }
        let next = waiting.filter { inFlight.effects(on: $0).isEmpty }.prefix(Self.maxConcurrentPreparations - busy)
        return waiting.isEmpty ? nil : next.map { .prepare(node: $0) }
    }

    /// Returns a reason to stop the run if the skipped `node` is the control-plane node that must be upgraded first.
    func stopReason(forSkipped node: String, because reason: String) -> String? {
        node == spec.leader ? "\(node), which the other nodes follow, \(reason)" : nil
    }
}
