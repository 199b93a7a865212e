package import ClusterModel
import PlanModel

/// Whose cordon a node has, and which cordons of others the user has accepted.
extension RunView {
    /// The nodes to skip next, with the reasons.
    var pendingSkips: [String: NodeSkipReason] { recorded.requestedSkips.merging(session.cordons.lostCordons) { $1 } }

    /// True if this run has cordoned the node.
    package func ownsCordon(_ node: Node) -> Bool {
        node.unschedulable && (node.cordonOwner.map { $0 == spec.run ?? $0 } ?? false)
    }

    /// True if the user has accepted the finding `foreign-cordon` or `foreign-work` for this node. The run then ignores
    /// another tool's cordon and the `evenkeel.io/hold` annotation.
    package func mayIgnoreExternalBlock(_ node: String) -> Bool {
        spec.waivers.contains {
            [.externalCordon, .externalMaintenance].contains($0.rule) && $0.subject == node && now < $0.expires
                && $0.cordonOwner == nil
        }
    }

    /// True if the user currently allows maintaining this node although `owner` has cordoned it.
    package func acceptsCordon(of node: String, by owner: String?) -> Bool {
        mayIgnoreExternalBlock(node)
            || spec.waivers.contains { $0.isForCordon(of: node, by: owner) && now < $0.expires }
    }

    /// True if the node is cordoned, and the user currently allows maintaining it anyway.
    package func hasAcceptedCordon(_ node: Node) -> Bool {
        node.unschedulable && acceptsCordon(of: node.name, by: node.cordonOwner)
    }

    /// A suspect node is uncordoned briefly to test one more pod. After a crash in that moment, the journal says
    /// that the node is cordoned although it is schedulable.
    func isUncordonedSuspect(_ node: String, _ cluster: WatchedClusterCache) -> Bool {
        guard let progress = nodes[node] else { return false }
        return progress.isSuspected && progress.isCordoned && session.cordons.hasLostCordon(node, cluster)
    }

    /// Kubernetes removes the taint `unschedulable` a moment after the uncordon.
    func showsOwnCordon(_ node: Node) -> Bool {
        node.unschedulable ? ownsCordon(node) : node.taints.contains { $0.key == Taint.unschedulableKey }
    }
}
