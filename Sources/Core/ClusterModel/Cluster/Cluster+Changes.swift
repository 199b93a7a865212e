extension Cluster {
    /// Computes the changes from the snapshot `earlier` to this snapshot. Used for orchestrators whose API has no
    /// watch.
    ///
    /// - Returns: Nil if the snapshots differ in a way that no `ClusterChange` can describe.
    package func changes(since earlier: Cluster) -> [ClusterChange]? {
        var changes = nodes.filter { earlier.node($0.name) != $0 }.map { ClusterChange.node($0) }
        changes += earlier.nodes.filter { node($0.name) == nil }.map { .nodeGone($0.name) }
        changes += workloads.values.filter { earlier.workloads[$0.id] != $0 }.map { .workload($0) }
        changes += budgets.filter { !earlier.budgets.contains($0) }.map { .budget($0) }
        changes += volumes.values.filter { earlier.volumes[$0.claim] != $0 }.map { .volume($0) }
        // Report a replacement pod before the deletion of the pod that it replaces.
        changes += pods.filter { earlier.pod($0.id) != $0 }.map { .pod($0) }
        changes += earlier.pods.filter { pod($0.id) == nil }.map { .podGone($0.id, uid: $0.uid) }
        changes += earlier.volumes.keys.filter { volumes[$0] == nil }.map { .volumeGone($0) }
        let rules = Set(budgets.map(\.id))
        changes += earlier.budgets.filter { !rules.contains($0.id) }.map { .budgetGone($0.id) }
        changes += earlier.workloads.keys.filter { workloads[$0] == nil }.map { .workloadGone($0) }
        if leaders != earlier.leaders { changes.append(.leaders(leaders)) }
        if quotas != earlier.quotas { changes.append(.quotas(quotas)) }
        var result = earlier
        for change in changes { result.apply(change) }
        return result == self ? changes : nil
    }
}
