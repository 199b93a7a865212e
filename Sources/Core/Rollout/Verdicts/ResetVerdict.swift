package import ClusterModel

/// Tells whether a machine that has not answered since its reboot may get the site's reset command.
package enum ResetVerdict {
    /// A machine without an answer over SSH might only be cut off from this computer.
    ///
    /// - Parameter isOutOfEtcd: true if a machine without a Node object is missing in etcd.
    package static func objection(
        toResetOf name: String,
        rebootedFrom bootID: String,
        isOutOfEtcd: Bool,
        in run: RunView
    ) -> LocalizableMessage? {
        if run.recorded.resets[name] == bootID { return "resetCommand has already run for this reboot" }
        guard let cluster = run.cluster else { return "the cluster is unreachable" }
        guard let node = cluster.node(name) else {
            return isOutOfEtcd ? nil : "the node is not listed in the cluster, so its cordon could not be confirmed"
        }
        if node.ready { return "the cluster reports the node as Ready" }
        return node.unschedulable ? nil : "the node is no longer cordoned"
    }
}
