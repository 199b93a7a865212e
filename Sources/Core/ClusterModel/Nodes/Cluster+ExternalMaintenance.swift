extension Cluster {
    /// By node: who else is at work there, by what stands on the nodes, on the pods that service them, and on the workloads
    /// that lock them. It costs a look at all pods.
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
            // Its mark is there before it gets its lock, which tells whose turn it is.
            if isLocked, work.agent == ExternalMaintenance.lockingAgent, found[node.name] == nil { continue }
            if found[node.name]?.takesPrecedence(work) != true { found[node.name] = work }
        }
        return found
    }
}

extension Cluster {
    /// The same cluster, where nodes that a run or a colleague has cordoned by Evenkeel are in their hands.
    ///
    /// - Parameter run: whose cordons are left as they are.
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
    /// By the label that Rancher's system-upgrade-controller writes on the pods that upgrade a node.
    fileprivate var upgradesItsNode: Bool { labels["upgrade.cattle.io/plan"] != nil }

    /// Says something of the node it stands on: its part in the control plane, or who else has it in work.
    var describesItsNode: Bool {
        isMirror || owner?.kind == "Node" || components != nil || upgradesItsNode || hold != nil
    }
}
