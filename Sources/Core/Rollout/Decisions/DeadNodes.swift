import ClusterModel

/// Handles nodes whose machine is known to be powered off. The evidence for the power-off is recorded in the journal.
package enum DeadNodes {
    /// True if the node's machine was declared powered off and the node is not Ready. A node that becomes Ready again
    /// is drained normally.
    static func isDead(_ node: String, _ progress: NodeProgress, _ cluster: WatchedClusterCache) -> Bool {
        progress.isPoweredOff && cluster.node(node)?.ready != true
    }

    /// True if this node is powered off, and the run still has to remove the node's pods.
    package static func isEvacuating(_ node: String, in run: RunView) -> Bool {
        guard run.stopReason == nil, let progress = run.nodes[node], [.admitted, .draining].contains(progress.phase)
        else {
            return false
        }
        return run.cluster.map { isDead(node, progress, $0) } ?? true
    }
}
