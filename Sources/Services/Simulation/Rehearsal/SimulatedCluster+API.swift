package import BackendAPI

/// What the cluster's API does and answers where a run asks for something.
extension SimulatedCluster {
    package mutating func cordon(node name: String, owner: String) -> CordonOutcome {
        guard let node = input.node(name), !isDeleted(node) else { return .gone }
        if nodes.isCordoned[node] {
            return nodes.owners[node] == owner ? .alreadyOurs : .foreign(owner: nodes.owners[node])
        }
        cordon(node, owner: owner)
        return .cordoned
    }

    /// Somebody else's cordon stays.
    package mutating func uncordon(node name: String, owner: String) -> UncordonOutcome {
        guard let node = input.node(name) else { return .nothingToDo }
        if nodes.isCordoned[node], nodes.owners[node] != owner {
            recordNodeReturn()
            return .foreign(owner: nodes.owners[node])
        }
        uncordon(node)
        return .uncordoned
    }

    package mutating func evict(uid: String) -> EvictionOutcome {
        guard let number = pod(uid) else { return .gone }
        return evict(number) ? .admitted : .budgetSpent(message: "its budget is spent")
    }

    /// Past every budget, as a waiver lets a run do.
    package mutating func delete(uid: String) -> EvictionOutcome {
        guard let number = pod(uid) else { return .gone }
        _ = evict(number, isForced: true)
        return .admitted
    }
}
