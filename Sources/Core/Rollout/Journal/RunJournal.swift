package import ClusterModel

/// The write-ahead log of a run: records each action before it starts, and its outcome afterwards.
///
/// When a call returns, its data is on disk. Only health samples may be written a little later.
package protocol RunJournal: Sendable {
    func begin(_ run: RunMetadata) async throws
    /// Records that the run is about to execute `effect`.
    func recordIntent(_ effect: RunEffect, run: String, at instant: Instant) async throws
    /// Records an event of the run, such as the outcome of an action.
    func record(_ event: RunEvent, run: String, at instant: Instant) async throws
    /// Records samples of the workloads' health.
    func recordSamples(_ samples: [RunHealthSample], run: String) async throws

    /// Returns the events that this computer needs to resume the run, in the order in which they were written.
    func events(of run: String) async throws -> [TimestampedRunEvent]
    /// Returns all events of the run, including those from other computers that executed it earlier. The earliest
    /// computer comes first.
    func fullHistory(of run: String) async throws -> [TimestampedRunEvent]
    /// Identifies this computer's ownership of the run. Nil if this computer never executed the run.
    ///
    /// Each takeover by another computer, for example after a crash, creates a new ID.
    func ownershipID(of run: String) async throws -> String?
    func samples(of run: String) async throws -> [RunHealthSample]

    /// True if the disk is almost full. The journal can still record the current steps and the end of the run, but no
    /// more.
    var isLowOnSpace: Bool { get async }
}

extension RunJournal {
    package func fullHistory(of run: String) async throws -> [TimestampedRunEvent] { try await events(of: run) }
    package func ownershipID(of run: String) async throws -> String? { nil }
    package var isLowOnSpace: Bool { get async { false } }
}

/// A run's request to evict or delete a pod. The journal might record the API server's response much later, or never.
package struct EvictionRequest: Hashable, Sendable {
    package var node: String
    package var pod: PodID
    package var uid: String
    package var at: Instant

    package init(node: String, pod: PodID, uid: String, at: Instant) {
        (self.node, self.pod, self.uid, self.at) = (node, pod, uid, at)
    }
}

/// The basic data of a run: its ID, its plan, and who started it when.
package struct RunMetadata: Hashable, Sendable, Codable {
    package var id: String
    package var startedAt: Instant
    /// The user who started the run, as `USER@HOST`.
    package var startedBy: String
    /// The display name of the cluster.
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

package struct TimestampedRunEvent: Hashable, Sendable, Codable {
    package var at: Instant
    package var event: RunEvent

    package init(at: Instant, event: RunEvent) {
        self.at = at
        self.event = event
    }
}

/// A health measurement of a workload or a PDB. The values apply from the sample's time until the next sample.
package struct RunHealthSample: Hashable, Sendable, Codable {
    package enum SampledObjectID: Hashable, Sendable, Codable {
        case workload(WorkloadID)
        case budget(BudgetID)
    }

    package var at: Instant
    package var subject: SampledObjectID
    /// The number of pods that are Ready and not terminating.
    package var healthy: Int
    /// The desired replicas of a workload, or the number of healthy pods that a PDB requires.
    package var wanted: Int
    /// If the sample is about a PDB: the workloads whose pods the PDB selects. Empty if the sample is about a workload.
    package var workloads: [WorkloadID]
    /// False if Evenkeel's watch on the cluster was down at the time of this sample. In that case, the pod counts
    /// `healthy` and `wanted` have no meaning.
    package var observed: Bool

    package init(
        at: Instant,
        subject: SampledObjectID,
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

extension [TimestampedRunEvent] {
    /// How the run knows that its node's machine is off. Nil again after an eviction, which needs a kubelet.
    package var poweredOffEvidence: String? {
        reduce(nil) { evidence, entry in
            switch entry.event {
            case .declaredPoweredOff(_, let proof): proof
            case .evictionAdmitted: nil
            default: evidence
            }
        }
    }

    /// Omits the start of each process that aborts the run or undoes a node. Its line would say "started by …".
    package var withoutStartsOfAbortsAndUndos: [TimestampedRunEvent] {
        indices.filter { index in
            guard self[index].event.session != nil, index + 1 < count else { return true }
            switch self[index + 1].event {
            case .aborting, .undoRequested: return false
            default: return true
            }
        }.map { self[$0] }
    }
}
