package import ClusterModel

extension Plan {
    /// As many as tell one cluster from another.
    private static let maxUIDs = 20

    /// The same plan with the UIDs of its nodes; of a big one, of some nodes from its whole length.
    package func recordingNodeUIDs(of cluster: Cluster) -> Plan {
        var plan = self
        plan.nodeUIDs = [:]
        // Nobody finds those of an anonymous snapshot in the cluster.
        if cluster.anonymizedAt != nil { return plan }
        let known = nodes.compactMap { cluster.node($0) }.filter { !$0.uid.isEmpty }
        let count = min(known.count, Self.maxUIDs)
        for part in 0..<count {
            let node = known[part * known.count / count]
            plan.nodeUIDs[node.name] = node.uid
        }
        return plan
    }

    /// Whether none of the nodes that are there is the one that the plan was made for. Single nodes are replaced now and then.
    package func isForOtherNodes(than cluster: Cluster) -> Bool {
        let present = nodeUIDs.filter { cluster.node($0.key)?.uid.isEmpty == false }
        return !present.isEmpty && present.allSatisfy { cluster.node($0.key)?.uid != $0.value }
    }
}
