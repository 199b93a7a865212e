package import ClusterModel

/// The recorded health of workloads, PDBs and nodes in a period.
package struct RecordedClusterHealth: Hashable, Sendable {
    /// The periods in which the cluster was observed.
    package var spans: [TimeRange] = []
    package var workloads: [WorkloadID: HealthTimeline] = [:]
    package var budgets: [BudgetID: HealthTimeline] = [:]
    /// The Ready condition of each node over time. A `HealthTimeline` normally counts healthy pods. Here the count is 1
    /// while the node is Ready, and otherwise 0.
    package var nodes: [String: HealthTimeline] = [:]
    /// Whether each node was schedulable over time. A `HealthTimeline` normally counts healthy pods. Here the count is
    /// 0 while the node is cordoned, and otherwise 1. It does not matter who has cordoned the node.
    package var schedulable: [String: HealthTimeline] = [:]
    /// All workloads that each PDB has ever selected.
    package var selections: [BudgetID: [WorkloadID]] = [:]
    package var zones: [String: String] = [:]

    package init() {}
}
