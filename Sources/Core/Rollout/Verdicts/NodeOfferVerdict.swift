import ClusterModel

/// Judges what the Node object offers against the node's baseline.
package enum NodeOfferVerdict: ReturnVerdict {
    package static func findings(
        from facts: [String: String],
        on name: String,
        in run: RunView
    ) throws(FailedAttempt) -> NodeFindings {
        guard let cluster = run.cluster, let node = cluster.node(name) else { throw .withoutCluster }
        let before = run.recorded.nodeBaselines[name]?.offer ?? [:]
        let offer = NodeOfferComparison(before: before, node: node, facts: facts) { earlier, present in
            cluster.snapshot.pods.first {
                !cluster.allowsSuccessor(of: $0, on: present) && cluster.allowsSuccessor(of: $0, on: earlier)
            }?.id
        }
        return NodeFindings(losses: offer.losses, changes: offer.changes)
    }
}
