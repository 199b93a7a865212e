import ClusterModel

/// The workloads whose evictions a webhook or an operator has refused until a drain timed out. See ``ClosedBudgets``.
struct RefusingWorkloads: Sendable {
    private var refusals: [(node: String, workload: WorkloadID)] = []

    var isEmpty: Bool { refusals.isEmpty }

    /// Call this when the node's drain has failed.
    mutating func record(failedDrainOf node: String, _ progress: NodeProgress, _ cluster: WatchedClusterCache) {
        for pod in cluster.pods(on: node) where progress.refusalMessages[pod.uid] != nil {
            guard let workload = pod.workload, cluster.closedBudgets(of: pod).isEmpty else { continue }
            refusals.append((node, workload))
        }
    }

    /// Returns why one of these nodes must not be drained. Refusals for several workloads count for every pod.
    func objection(toDrainOf nodes: [String], _ cluster: WatchedClusterCache) -> LocalizableMessage? {
        guard let (failed, workload) = refusals.first else { return nil }
        let isGeneral = refusals.contains { $0.workload != workload }
        let next = nodes.first {
            cluster.pods(on: $0).contains { $0.isEvictable && (isGeneral || $0.workload == workload) }
        }
        return next.map {
            "evictions of \(workload) were denied on \(failed), so the drain of \($0) is likely to fail too"
        }
    }
}
