import Availability
import ClusterModel
import Rollout

/// A pod that a run has evicted or deleted.
struct RecordedEviction {
    var pod: PodID
    var at: Instant
    /// The time when the evicted pod was gone. If that was not observed, the time of the eviction (`at`).
    var goneAt: Instant
    /// When the run's work on the pod's node ended or was interrupted.
    var workedUntil: Instant
    var cause: AvailabilityReport.OutageCause
    /// True if the pod had to go back, because its node failed after the uncordon.
    var leavesFailedNode = false
}

extension RunAvailabilityData {
    var recordedEvictions: [RecordedEviction] {
        let lastWork =
            timeline.isManualDrain ? outOfServiceIntervals().last?.end : timeline.state.isActive ? interval.end : nil
        return timeline.evictions.admitted.reversed().map { eviction in
            let gone = timeline.evictions.answers[eviction.uid]?.first { $0.answer == .gone && $0.at >= eviction.at }
            return RecordedEviction(
                pod: eviction.pod,
                at: eviction.at,
                goneAt: gone?.at ?? eviction.at,
                workedUntil: eviction.workedUntil ?? lastWork ?? timeline.events.last?.at ?? interval.end,
                cause: AvailabilityReport.OutageCause(run: run.id, node: eviction.node),
                leavesFailedNode: eviction.leavesFailedNode
            )
        }
    }

    /// The maximum time for which the client retries one eviction request, including the timeout of the last attempt.
    private static let maxRequestDuration: Duration = .seconds(200)

    /// The evictions whose response was recorded late or never. Such a pod might have been evicted at any time after
    /// the request.
    var evictionsWithLateResponses: [RecordedEviction] {
        let workEnds = Dictionary(recordedEvictions.map { ($0.pod, $0.workedUntil) }, uniquingKeysWith: max)
        return evictionRequests.compactMap { request in
            let answer = timeline.evictions.answers[request.uid]?.first { $0.at >= request.at }
            if let answer,
                answer.answer == .refused || answer.answer == .admitted && answer.at.since(request.at) < .seconds(1)
            {
                return nil
            }
            let end = max(request.at, min(answer?.at ?? interval.end, request.at + Self.maxRequestDuration))
            return RecordedEviction(
                pod: request.pod,
                at: request.at,
                goneAt: end,
                workedUntil: min(max(end, workEnds[request.pod] ?? end), end + VoluntaryDisruptions.recoveryTimeout),
                cause: AvailabilityReport.OutageCause(run: run.id, node: request.node)
            )
        }
    }
}
