import ClusterModel

/// Warns that etcd keeps the member of a control-plane node that is removed permanently.
struct EtcdMemberRemovalCheck: PreflightCheck {
    let context: PreflightContext
    let nodes: [Int]

    func run() -> PreflightCheckResult {
        var result = PreflightCheckResult()
        // After a manual drain, the node usually comes back. In Swarm, the run itself changes the number of managers.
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
                        "\(node.name) is a control-plane node: etcd continues to count its member when the machine is off",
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

    /// Before a run deletes a NotReady kubeadm node, the run removes its etcd member.
    fileprivate var isMemberRemovedByRun: Bool { !ready && kubeletVersion?.distribution == nil && !isTalos }

    fileprivate var memberRemovalFix: LocalizableMessage {
        let (ifRunning, ifPoweredOff) = removalCommands
        return ready
            ? "once it is drained, run \(ifRunning) before you switch it off" : "if its machine is off, \(ifPoweredOff)"
    }

    /// The commands that remove the member: one for a running machine, and one for a powered-off machine.
    private var removalCommands: (LocalizableMessage, LocalizableMessage) {
        if kubeletVersion?.distribution == .k0s {
            return ("`k0s etcd leave` on it", "run `k0s etcd leave --peer-address ADDRESS` on another controller")
        }
        if isTalos {
            return ("`talosctl reset` for it", "run `talosctl etcd remove-member` on another control-plane node")
        }
        return (
            "`kubeadm reset` on it", "add --remove-etcd-member to `evenkeel run`, or --delete-node to this plan"
        )
    }
}
