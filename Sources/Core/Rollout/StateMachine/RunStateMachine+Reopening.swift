import ClusterModel

/// Waits until the cluster shows an uncordoned node as schedulable. Until then, a validation would not count the node's
/// room, and evicted pods would go to nodes from which they must move again.
extension RunStateMachine {
    mutating func expectReopening(of node: String, at instant: Instant) {
        session.reopeningDeadlines = session.reopeningDeadlines.filter { $0.value > instant }
        session.reopeningDeadlines[node] = instant + spec.reopeningTimeout
    }

    /// The latest time until which further drains wait for an uncordoned node. Nil if they need not wait.
    func reopeningDeadline(_ cluster: WatchedClusterCache) -> Instant? {
        session.reopeningDeadlines.filter { node, deadline in
            now < deadline && nodes[node]?.isCordoned == false && cluster.node(node).map(showsOwnCordon) == true
        }.values.max()
    }

    /// Kubernetes removes the taint `unschedulable` a moment after the uncordon.
    func showsOwnCordon(_ node: Node) -> Bool {
        node.unschedulable ? ownsCordon(node) : node.taints.contains { $0.key == Taint.unschedulableKey }
    }
}
