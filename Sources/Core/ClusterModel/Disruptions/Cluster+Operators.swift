/// Why an operator does not lift its budget.
package enum OperatorPDBBlockReason: Hashable, Sendable {
    /// This pod is not healthy.
    case pod(PodID)
    /// The operator itself is not at work.
    case component(UnavailableComponent)
}

extension Cluster {
    /// What keeps a budget's operator from allowing an eviction: it is not at work, no healthy pod can take over what the other one
    /// does, or the operator repairs its data first. Nil if the operator allows evictions.
    ///
    /// - Parameter absent: the cluster's programs that are not at work.
    package func operatorBlocker(
        of budget: DisruptionBudget,
        without absent: [UnavailableComponent]
    ) -> OperatorPDBBlockReason? {
        guard let manager = budget.managingOperator else { return nil }
        if let program = absent.first(where: { $0.component.relaxes(budgetsOf: manager.name) }) {
            return .component(program)
        }
        guard manager.peers != nil || manager.requiredHealthyPods != nil else { return nil }
        func others(_ selector: LabelSelector?) -> [Pod] {
            guard let selector else { return [] }
            return pods(in: budget.id.namespace).filter {
                !$0.isFinished && selector.matches($0.labels) && !budget.selects($0)
            }
        }
        let peers = others(manager.peers)
        if !peers.isEmpty, !peers.contains(where: \.isHealthy) { return peers.first.map { .pod($0.id) } }
        return others(manager.requiredHealthyPods).first { !$0.isHealthy }.map { .pod($0.id) }
    }

    /// They stand together, as pods are sorted by namespace first.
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
