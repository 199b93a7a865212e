package import ClusterModel

/// One health measurement of a workload, PDB or node. It is valid until the next measurement.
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
    /// The number of healthy pods. For `.node` and `.schedulable`, 1 means Ready or schedulable, and 0 means the
    /// opposite.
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

/// Stores the health data that a process such as `evenkeel watch` records.
///
/// The data is stored in spans: periods of uninterrupted observation. After a crash, a span ends at its last write.
package protocol HealthObservationLog: Sendable {
    /// Returns the newest observation of each workload, PDB and node.
    func latest() async throws -> [HealthObservation]

    /// Returns the observed periods that end after `instant`, the earliest first. A period might end in the future if
    /// the clock was wrong.
    func spans(endingAfter instant: Instant) async throws -> [TimeRange]

    /// Starts a new period of uninterrupted observation, and returns its ID.
    ///
    /// - Parameter changed: the health values that differ from the stored ones.
    func beginSpan(_ changed: [HealthObservation], at instant: Instant) async throws -> Int64

    /// Atomically stores the changed observations, and extends the observed period `span` to `instant`.
    func extendSpan(_ span: Int64, with changed: [HealthObservation], until instant: Instant) async throws

    /// Records the labels that all pods of each workload have in common.
    func record(labels: [WorkloadID: Labels]) async throws

    /// Deletes old observations. Keeps each object's last one if it is still valid at `instant`.
    func deleteObservations(before instant: Instant) async throws
}
