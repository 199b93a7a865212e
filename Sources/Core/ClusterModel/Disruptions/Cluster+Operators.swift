/// The reason why a Kubernetes operator keeps blocking evictions with the PDB that it manages.
package enum EvictionBlockReason: Hashable, Sendable {
    /// The Kubernetes operator allows no eviction until this pod is healthy.
    case pod(PodID)
    /// The Kubernetes operator itself is down: it has no healthy pod.
    case component(UnhealthyDrainCriticalController)
}

extension Cluster {
    /// Some PDBs are managed by a Kubernetes operator. Returns why that operator blocks evictions, or nil if it does
    /// not. Example: there is no healthy pod to fail over to.
    package func operatorBlocker(
        of budget: DisruptionBudget,
        without unavailableComponents: [UnhealthyDrainCriticalController]
    ) -> EvictionBlockReason? {
        guard let manager = budget.managingOperator else { return nil }
        if let program = unavailableComponents.first(where: { $0.component.relaxes(budgetsOf: manager.name) }) {
            return .component(program)
        }
        guard manager.failoverPeers != nil || manager.requiredHealthyPods != nil else { return nil }
        func others(_ selector: LabelSelector?) -> [Pod] {
            guard let selector else { return [] }
            return pods(in: budget.id.namespace).filter {
                !$0.isFinished && selector.matches($0.labels) && !budget.selects($0)
            }
        }
        let peers = others(manager.failoverPeers)
        if !peers.isEmpty, !peers.contains(where: \.isHealthy) { return peers.first.map { .pod($0.id) } }
        return others(manager.requiredHealthyPods).first { !$0.isHealthy }.map { .pod($0.id) }
    }

    /// Finds the pods of a namespace by binary search. Pods are sorted by namespace first.
    private func pods(in namespace: String) -> ArraySlice<Pod> {
        func first(where isBehind: (String) -> Bool) -> Int {
            var (low, high) = (0, pods.count)
            while low < high {
                let middle = (low + high) / 2
                if isBehind(pods[middle].id.namespace) { high = middle } else { low = middle + 1 }
            }
            return low
        }
        return pods[first { $0 >= namespace }..<first { $0 > namespace }]
    }
}
