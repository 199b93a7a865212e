import ClusterModel

/// Nodes whose machine is off, by a proof that the journal holds.
extension RunStateMachine {
    /// A machine that reports again has to be drained like any other.
    func isDead(_ node: String, _ progress: NodeProgress, _ cluster: LiveCluster) -> Bool {
        progress.isPoweredOff && cluster.node(node)?.ready != true
    }

    /// Whether emptying the node without its machine is still what the run wants.
    package func isEvacuating(_ node: String) -> Bool {
        guard stopReason == nil, let progress = nodes[node], [.admitted, .draining].contains(progress.phase) else {
            return false
        }
        return cluster.map { isDead(node, progress, $0) } ?? true
    }
}
