extension Cluster {
    /// The maintenance that other controllers or users do on nodes, by node name. Evenkeel detects it from Node
    /// objects, upgrade pods and node locks. Tools such as kured store a node lock on their DaemonSet. Each access
    /// scans all pods.
    package var externalMaintenance: [String: ExternalMaintenance] {
        var found: [String: ExternalMaintenance] = [:]
        for workload in workloads.values {
            for node in workload.lockedNodes {
                found[node] = ExternalMaintenance(by: workload.id.name, marker: "its lock on \(workload.id)")
            }
        }
        for index in podIndices(whereTemplate: \.upgradesItsNode) where !pods[index].isFinished {
            guard let node = pods[index].node else { continue }
            found[node] = ExternalMaintenance(by: "the system-upgrade-controller", marker: "its pod \(pods[index].id)")
        }
        for index in podIndices(whereTemplate: { $0.hold != nil }) {
            guard let work = pods[index].maintenanceHold, let node = pods[index].node else { continue }
            if found[node]?.takesPrecedence(work) != true { found[node] = work }
        }
        let isLocked = workloads.values.contains { !$0.lockedNodes.isEmpty }
        for node in nodes {
            guard let work = node.externalMaintenance, work.isCertain || found[node.name] == nil else { continue }
            // kured annotates a node before it gets its cluster-wide reboot lock. If another node holds that lock,
            // kured is not working on this node yet. So ignore kured's annotation in that case.
            if isLocked, work.agent == ExternalMaintenance.lockingAgent, found[node.name] == nil { continue }
            if found[node.name]?.takesPrecedence(work) != true { found[node.name] = work }
        }
        return found
    }
}

extension Cluster {
    /// Returns a copy of the cluster in which some cordoned nodes count as maintained by another tool. These are the
    /// nodes that a user or another run has cordoned with Evenkeel. Each of them gets an `externalMaintenance` entry.
    ///
    /// - Parameter run: The ID of the current run. The nodes that this run has cordoned stay unchanged.
    package func markingCordonsAsExternal(except run: String?) -> Cluster {
        var other = self
        for var node in nodes where node.unschedulable && node.cordonOwner != nil && node.cordonOwner != run {
            let sign = "annotation \(Node.cordonOwnerAnnotation)=\(node.cordonOwner ?? "")"
            node.externalMaintenance =
                node.externalMaintenance
                ?? ExternalMaintenance(by: node.cordonOwner ?? "", marker: sign, state: .cordoned)
            node.cordonOwner = nil
            other.replace(node)
        }
        return other
    }
}

extension Pod {
    /// True if the pod has the label that Rancher's system-upgrade-controller sets on its upgrade pods.
    fileprivate var upgradesItsNode: Bool { labels["upgrade.cattle.io/plan"] != nil }

    /// True if Evenkeel can learn something about a node from this pod. The pod may show that the node is a
    /// control-plane node. Or it may show that another tool or user is maintaining the node.
    var describesItsNode: Bool {
        isMirror || owner?.kind == "Node" || components != nil || upgradesItsNode || hold != nil
    }
}
