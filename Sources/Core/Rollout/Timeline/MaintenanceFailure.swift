package import ClusterModel

/// A node or a task that has failed in a run.
package struct MaintenanceFailure: Sendable {
    /// The name of the node or of the task.
    package var subject: String
    package var isTask: Bool
    package var at: Instant
    /// When the node was uncordoned again. Nil if it was not.
    package var returnedAt: Instant?
    /// The workloads whose pods did not serve on the node after its maintenance.
    package var failedWorkloads: [WorkloadID] = []
}
