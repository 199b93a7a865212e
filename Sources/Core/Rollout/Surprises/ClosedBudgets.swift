import ClusterModel

/// The PDBs that have let a drain time out. The next drain would lose pods for as long, and maintain nothing.
struct ClosedBudgets: Sendable {
    private var failedDrains: [(node: String, budget: DisruptionBudget)] = []

    var isEmpty: Bool { failedDrains.isEmpty }

    /// Call this when the node's drain has failed, and before its uncordon opens the PDBs again.
    mutating func record(failedDrainOf node: String, _ cluster: WatchedClusterCache) {
        for pod in cluster.pods(on: node) where pod.isEvictable && !pod.terminating {
            failedDrains += cluster.closedBudgets(of: pod).map { (node, $0) }
        }
    }

    /// Returns why one of these nodes must not be drained. Nil if none has a pod under such a PDB.
    func objection(toDrainOf nodes: [String], _ cluster: WatchedClusterCache) -> LocalizableMessage? {
        for (failed, budget) in failedDrains {
            let next = nodes.first { cluster.pods(on: $0).contains { $0.isEvictable && budget.selects($0) } }
            if let next {
                return "PDB \(budget.id) blocked the drain of \(failed) and is likely to block the drain of \(next) too"
            }
        }
        return nil
    }
}

extension WatchedClusterCache {
    func closedBudgets(of pod: Pod) -> [DisruptionBudget] {
        budgets(of: pod).filter { count(under: $0).allowed(by: $0) <= 0 }
    }
}
