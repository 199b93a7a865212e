extension Cluster {
    /// The maintenance that other tools or users are doing, by node name. Each access scans all pods.
    package var externalMaintenance: [String: NodeMaintenanceByOthers] {
        var found: [String: NodeMaintenanceByOthers] = [:]
        for workload in workloads.values {
            for node in workload.lockedNodes {
                found[node] = NodeMaintenanceByOthers(by: workload.id.name, marker: "its lock on \(workload.id)")
            }
        }
        for index in podIndices(whereTemplate: \.isSystemUpgradePod) where !pods[index].isFinished {
            guard let node = pods[index].node else { continue }
            found[node] = NodeMaintenanceByOthers(
                by: "the system-upgrade-controller",
                marker: "its pod \(pods[index].id)"
            )
        }
        for index in podIndices(whereTemplate: { $0.hold != nil }) {
            guard let work = pods[index].maintenanceHold, let node = pods[index].node else { continue }
            if found[node]?.takesPrecedence(work) != true { found[node] = work }
        }
        let isLocked = workloads.values.contains { !$0.lockedNodes.isEmpty }
        for node in nodes {
            guard let work = node.externalMaintenance, work.isCertain || found[node.name] == nil else { continue }
            // Ignore kured's annotation while another node holds the reboot lock. kured annotates a node before it gets
            // that lock.
            if isLocked, work.agent == NodeMaintenanceByOthers.kuredName, found[node.name] == nil { continue }
            if found[node.name]?.takesPrecedence(work) != true { found[node.name] = work }
        }
        return found
    }
}

extension Cluster {
    /// Returns a copy that treats Evenkeel's cordons as maintenance by others (`externalMaintenance`). Only the cordons
    /// of the current `run` are left unchanged.
    package func markingCordonsAsExternal(except run: String?) -> Cluster {
        var other = self
        for var node in nodes where node.unschedulable && node.cordonOwner != nil && node.cordonOwner != run {
            let sign = "annotation \(Node.cordonOwnerAnnotation)=\(node.cordonOwner ?? "")"
            node.externalMaintenance =
                node.externalMaintenance
                ?? NodeMaintenanceByOthers(by: node.cordonOwner ?? "", marker: sign, state: .cordoned)
            node.cordonOwner = nil
            other.replace(node)
        }
        return other
    }
}

extension Pod {
    /// True for a pod with which Rancher's system-upgrade-controller upgrades a node.
    fileprivate var isSystemUpgradePod: Bool { labels["upgrade.cattle.io/plan"] != nil }

    /// True if the pod might show that its node is in the control plane, or is under maintenance.
    var revealsNodeRoleOrMaintenance: Bool {
        isMirror || owner?.kind == "Node" || components != nil || isSystemUpgradePod || hold != nil
    }
}
