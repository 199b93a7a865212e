import BackendAPI
package import ClusterModel

/// The simulated API calls of a run: cordon, uncordon, evict and delete.
extension SimulatedCluster {
    package mutating func cordon(node name: String, owner: String) -> CordonOutcome {
        guard let node = input.node(name), !isDeleted(node) else { return .gone }
        if nodes.isCordoned[node] {
            return nodes.cordonOwners[node] == owner ? .alreadyOurs : .cordonedByOther(owner: nodes.cordonOwners[node])
        }
        cordon(node, owner: owner)
        return .cordoned
    }

    /// Uncordons a node, but only if `owner` has set the cordon.
    package mutating func uncordon(node name: String, owner: String) -> UncordonOutcome {
        guard let node = input.node(name) else { return .nothingToDo }
        if nodes.isCordoned[node], nodes.cordonOwners[node] != owner {
            recordNodeReturn()
            return .cordonedByOther(owner: nodes.cordonOwners[node])
        }
        uncordon(node)
        return .uncordoned
    }

    package mutating func evict(uid: String) -> EvictionOutcome {
        guard let number = pod(uid) else { return .gone }
        return evict(number) ? .admitted : .blockedByBudget(message: "the disruption budget is exhausted")
    }

    /// Deletes a pod regardless of its PDB. A run does this only with the user's explicit permission.
    package mutating func delete(uid: String) -> EvictionOutcome {
        guard let number = pod(uid) else { return .gone }
        _ = evict(number, isForced: true)
        return .admitted
    }
}
