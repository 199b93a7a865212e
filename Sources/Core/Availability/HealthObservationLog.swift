package import ClusterModel

/// The health of one workload, PDB or node from a given time on, as recorded by a long-running process such as
/// `evenkeel watch`.
package struct HealthObservation: Hashable, Sendable {
    package enum ObservedObject: Hashable, Sendable {
        case workload(WorkloadID)
        case budget(BudgetID)
        case node(String)
        /// The observation records whether the node is schedulable, that is, not cordoned.
        case schedulable(node: String)
    }

    package var at: Instant
    package var subject: ObservedObject
    /// For a workload or a PDB: the number of healthy pods. For the subject `.node`: 1 if the node is Ready, otherwise
    /// 0. For the subject `.schedulable`: 1 if the node is not cordoned, otherwise 0.
    package var healthy: Int
    /// The desired number of pods. For a node: 1 while it exists. 0 for an object that was deleted.
    package var wanted: Int
    /// The workloads whose pods a PDB selects.
    package var workloads: [WorkloadID]
    /// The zone of a node.
    package var zone: String?

    package init(
        at: Instant,
        subject: ObservedObject,
        healthy: Int,
        wanted: Int,
        workloads: [WorkloadID] = [],
        zone: String? = nil
    ) {
        self.at = at
        self.subject = subject
        self.healthy = healthy
        self.wanted = wanted
        self.workloads = workloads
        self.zone = zone
    }
}

/// Stores the health data that a long-running process such as `evenkeel watch` records.
///
/// The data is stored in spans, which are periods of uninterrupted observation. A span begins with a snapshot, and the
/// process keeps moving the span's end forward. If the process crashes, the span ends at the last write. The time
/// between spans counts as unobserved.
package protocol HealthObservationLog: Sendable {
    /// Returns the newest observation of each workload, PDB and node.
    func latest() async throws -> [HealthObservation]

    /// Returns the spans (periods of uninterrupted observation) that end after `instant`, the earliest first. If a span
    /// ends in the future, the clock was ahead when the span was recorded.
    func spans(endingAfter instant: Instant) async throws -> [TimeRange]

    /// Records that a period of uninterrupted observation (a span) begins. Also stores the health values from the first
    /// cluster snapshot of that period.
    ///
    /// - Parameter changed: only the health values that differ from the newest stored values.
    func beginSpan(_ changed: [HealthObservation], at instant: Instant) async throws -> Int64

    /// Stores the changed observations, and moves the end of the span (a period of uninterrupted observation) to
    /// `instant`. Both happen atomically.
    func extendSpan(_ span: Int64, with changed: [HealthObservation], until instant: Instant) async throws

    /// Records the labels that all pods of each workload have in common.
    func note(labels: [WorkloadID: Labels]) async throws

    /// Deletes the health observations from before `instant`. An observation stays valid until the next one. So the
    /// last old observation of a workload, PDB or node is kept if it is still needed at `instant`.
    func forget(before instant: Instant) async throws
}
