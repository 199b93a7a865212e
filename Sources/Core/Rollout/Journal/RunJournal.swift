package import ClusterModel

/// Where a run writes down what it is about to do and what came of it.
///
/// What these calls have returned from is on the disk, except for samples, which may be written a little later.
package protocol RunJournal: Sendable {
    func begin(_ run: RunRecord) async throws
    /// Writes the intent before its effect.
    func recordIntent(_ effect: RunEffect, run: String, at instant: Instant) async throws
    /// Writes an outcome.
    func record(_ event: RunEvent, run: String, at instant: Instant) async throws
    /// Writes what was seen of the workloads' health.
    func recordSamples(_ samples: [RunHealthSample], run: String) async throws

    /// The runs there are, the one that was begun here last first; those of other machines follow, the newest first.
    func runs() async throws -> [RunRecord]
    /// A run's events in the order they were written, as the one who writes here goes on from them.
    func events(of run: String) async throws -> [RecordedEvent]
    /// The same as all machines tell that had the run, one after another.
    func fullHistory(of run: String) async throws -> [RecordedEvent]
    /// What this record's part in the run is called where others speak of it; nil where it has no name.
    func ownershipID(of run: String) async throws -> String?
    func samples(of run: String) async throws -> [RunHealthSample]
    /// The run's intents to evict or delete a pod, the earliest first; empty if the journal keeps no intents.
    func evictionRequests(of run: String) async throws -> [EvictionRequest]

    /// Whether there is only room left to finish what has begun: the outcomes of a few steps, and the run's end.
    var isLowOnSpace: Bool { get async }
}

extension RunJournal {
    package func fullHistory(of run: String) async throws -> [RecordedEvent] { try await events(of: run) }
    package func ownershipID(of run: String) async throws -> String? { nil }
    package func evictionRequests(of run: String) async throws -> [EvictionRequest] { [] }
    package var isLowOnSpace: Bool { get async { false } }
}

/// When a run asked for a pod to leave. The event with the answer can be much later, or missing.
package struct EvictionRequest: Hashable, Sendable {
    package var node: String
    package var pod: PodID
    package var uid: String
    package var at: Instant

    package init(node: String, pod: PodID, uid: String, at: Instant) {
        (self.node, self.pod, self.uid, self.at) = (node, pod, uid, at)
    }
}

/// Who runs what, since when.
package struct RunRecord: Hashable, Sendable, Codable {
    package var id: String
    package var startedAt: Instant
    /// USER@HOST that began it.
    package var startedBy: String
    /// The cluster's name, for people.
    package var cluster: String
    /// The plan file's content.
    package var plan: String

    package init(id: String, startedAt: Instant, startedBy: String, cluster: String, plan: String) {
        self.id = id
        self.startedAt = startedAt
        self.startedBy = startedBy
        self.cluster = cluster
        self.plan = plan
    }
}

package struct RecordedEvent: Hashable, Sendable, Codable {
    package var at: Instant
    package var event: RunEvent

    package init(at: Instant, event: RunEvent) {
        self.at = at
        self.event = event
    }
}

/// What was seen of a workload, or of a budget, from a moment on.
package struct RunHealthSample: Hashable, Sendable, Codable {
    package enum Subject: Hashable, Sendable, Codable {
        case workload(WorkloadID)
        case budget(BudgetID)
    }

    package var at: Instant
    package var subject: Subject
    /// Pods that are Ready and not on their way out.
    package var healthy: Int
    /// What a workload wants to have, or a budget wants to keep.
    package var wanted: Int
    /// The workloads whose pods a budget selects; empty for a workload.
    package var workloads: [WorkloadID]
    /// False from the moment on at which nobody could look; the numbers then say nothing.
    package var observed: Bool

    package init(
        at: Instant,
        subject: Subject,
        healthy: Int,
        wanted: Int,
        workloads: [WorkloadID] = [],
        observed: Bool = true
    ) {
        self.at = at
        self.subject = subject
        self.healthy = healthy
        self.wanted = wanted
        self.workloads = workloads
        self.observed = observed
    }
}
