package import ClusterModel

/// The recorded health of workloads, PDBs and nodes in a period.
package struct RecordedClusterHealth: Hashable, Sendable {
    /// The periods in which the cluster was observed.
    package var spans: [TimeRange] = []
    package var workloads: [WorkloadID: HealthTimeline] = [:]
    package var budgets: [BudgetID: HealthTimeline] = [:]
    /// The Ready condition of each node over time. Each node counts as one desired pod, which is healthy while the node
    /// is Ready.
    package var nodes: [String: HealthTimeline] = [:]
    /// Whether each node was schedulable over time. Each node counts as one desired pod, which is unhealthy while the
    /// node is cordoned, by Evenkeel or by any other actor.
    package var schedulable: [String: HealthTimeline] = [:]
    /// All workloads that each PDB has ever selected.
    package var selections: [BudgetID: [WorkloadID]] = [:]
    package var zones: [String: String] = [:]

    package init() {}
}
