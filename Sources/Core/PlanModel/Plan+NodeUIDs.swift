package import ClusterModel

extension Plan {
    /// The maximum number of node UIDs that a plan stores. This many UIDs are enough to recognize the plan's cluster.
    private static let maxUIDs = 20

    /// A copy of the plan with the UIDs of its nodes. A large plan stores an evenly spaced sample.
    package func recordingNodeUIDs(of cluster: Cluster) -> Plan {
        var plan = self
        plan.nodeUIDs = [:]
        // Store no UIDs for an anonymized snapshot, because its UIDs would not match the real cluster.
        if cluster.anonymizedAt != nil { return plan }
        let known = nodes.compactMap { cluster.node($0) }.filter { !$0.uid.isEmpty }
        let count = min(known.count, Self.maxUIDs)
        for part in 0..<count {
            let node = known[part * known.count / count]
            plan.nodeUIDs[node.name] = node.uid
        }
        return plan
    }

    /// Whether the plan was made for another cluster. True only if none of the stored node UIDs matches. A few
    /// mismatches are normal, because single nodes get replaced.
    package func isForOtherNodes(than cluster: Cluster) -> Bool {
        let present = nodeUIDs.filter { cluster.node($0.key)?.uid.isEmpty == false }
        return !present.isEmpty && present.allSatisfy { cluster.node($0.key)?.uid != $0.value }
    }
}
