package import ClusterModel

/// What was seen of a cluster's things in a time.
package struct RecordedClusterHealth: Hashable, Sendable {
    /// When somebody looked.
    package var spans: [Interval] = []
    package var workloads: [WorkloadID: HealthTimeline] = [:]
    package var budgets: [BudgetID: HealthTimeline] = [:]
    /// Of each node whether it was Ready: one healthy of one wanted.
    package var nodes: [String: HealthTimeline] = [:]
    /// Of each node whether it could take pods: none healthy of one wanted while it was cordoned, whoever did it.
    package var schedulable: [String: HealthTimeline] = [:]
    /// The workloads of each budget, over all time.
    package var selections: [BudgetID: [WorkloadID]] = [:]
    package var zones: [String: String] = [:]

    package init() {}
}
