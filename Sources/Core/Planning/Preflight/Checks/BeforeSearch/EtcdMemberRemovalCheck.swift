import ClusterModel
import PlanModel

/// Warns when a control-plane node is removed permanently, but its etcd member stays registered in the etcd cluster.
struct EtcdMemberRemovalCheck: PreflightCheck {
    let context: PreflightContext
    let nodes: [Int]

    func run() -> PreflightCheckResult {
        var result = PreflightCheckResult()
        // Warn only if an etcd node is removed permanently. In Docker Swarm, the run itself adjusts the number of
        // managers.
        guard cluster.datastore == Cluster.etcd, !context.request.returnsNodes, !context.request.awaitsUncordon else {
            return result
        }
        for index in nodes {
            let node = context.indexed.node(index)
            if context.indexed.controlPlane.members[node.name] == nil { continue }
            if context.request.deletesNode, node.removesMemberOnDeletion || node.isMemberRemovedByRun { continue }
            result.add(
                Finding(
                    rule: .controlPlaneQuorum,
                    severity: .warning,
                    node: node.name,
                    message:
                        "this plan does not remove control-plane node \(node.name) from etcd, and neither does powering off the machine",
                    fix: node.removesMemberOnDeletion
                        ? "add --delete-node to this plan, or run `kubectl delete node \(node.name)` once it is drained"
                        : node.memberRemovalFix
                )
            )
        }
        return result
    }
}

extension Node {
    /// k3s and RKE2 remove the etcd member when the Node object is deleted.
    fileprivate var removesMemberOnDeletion: Bool {
        kubeletVersion?.distribution == .k3s || kubeletVersion?.distribution == .rke2
    }

    /// True for a NotReady kubeadm node. Evenkeel itself removes the etcd member of such a node before it deletes the
    /// node.
    fileprivate var isMemberRemovedByRun: Bool { !ready && kubeletVersion?.distribution == nil && !isTalos }

    fileprivate var memberRemovalFix: LocalizableMessage {
        let (ifRunning, ifPoweredOff) = removalCommands
        return ready
            ? "once the node is drained, run \(ifRunning) before powering off the machine"
            : "if the machine is already powered off, \(ifPoweredOff)"
    }

    /// Two commands for removing the node's etcd member. The first works while the node is powered on. The second is
    /// for a node that is powered off.
    private var removalCommands: (LocalizableMessage, LocalizableMessage) {
        if kubeletVersion?.distribution == .k0s {
            return (
                "`k0s etcd leave` on it",
                "run `k0s etcd leave --peer-address ADDRESS` on another controller, using this node's address"
            )
        }
        if isTalos {
            return ("`talosctl reset` against it", "run `talosctl etcd remove-member` on another control-plane node")
        }
        return (
            "`kubeadm reset` on it",
            "either pass --remove-etcd-member to `evenkeel run` or add --delete-node to this plan"
        )
    }
}
