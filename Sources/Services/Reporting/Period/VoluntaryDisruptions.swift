package import Availability
import ClusterModel
import Rollout

/// The intervals in which runs disrupted each workload by evicting its pods. Only an outage that begins in such an
/// interval counts as planned. For example, if a workload had no pod on the drained node, its outage during the drain
/// is unplanned.
package struct VoluntaryDisruptions {
    private var times: [WorkloadID: [TimeRange]] = [:]
    private var causes: [WorkloadID: [(time: TimeRange, cause: AvailabilityReport.OutageCause)]] = [:]

    /// The tolerance for comparing the time of a health sample with the time of a run's event. Samples and events are
    /// recorded independently. So a sample can show the effect of an eviction slightly before the eviction's own
    /// timestamp.
    static let clockTolerance: Duration = .seconds(5)

    /// How long a workload may still be affected after a run has finished a node. By default, a run waits equally long
    /// for workloads to become healthy again.
    static let recoveryTimeout: Duration = .seconds(900)

    /// Computes the disrupted intervals of each workload from the evictions of the runs.
    ///
    /// - Parameter workloads: the recorded health of each workload.
    init(_ runs: [AnalyzedRun], _ workloads: [WorkloadID: HealthTimeline]) {
        // Ignore workloads that always had zero desired pods. An example is a Deployment that only provides the
        // template for an Argo Rollout of the same name. Pods are matched to workloads by name, so the Rollout's pods
        // would otherwise match the Deployment too.
        let wanting = workloads.filter { $0.value.steps.contains { $0.wanted > 0 } }
        let owners = PodOwnerResolver(wanting.keys.sorted())
        for move in runs.flatMap({ $0.recordedEvictions + $0.evictionsWithLateResponses }) {
            guard let id = owners.owner(of: move.pod), let seen = workloads[id] else { continue }
            guard let time = Self.time(of: move, seen) else { continue }
            times[id, default: []].append(time)
            causes[id, default: []].append((time, move.cause))
        }
        times = times.mapValues(\.union)
    }

    /// Returns the interval in which a run may affect workloads. This is the run's own interval, extended by the time
    /// that workloads may need to recover, and by a margin for slow probes.
    package static func impactInterval(of run: TimeRange) -> TimeRange {
        TimeRange(from: run.start + (.zero - clockTolerance * 2), to: run.end + recoveryTimeout * 2)
    }

    func intervals(_ workload: WorkloadID) -> [TimeRange] { times[workload, default: []] }

    /// Returns the run and node whose eviction disrupted the workload at `moment`. If there were several, returns the
    /// latest.
    func cause(of workload: WorkloadID, at moment: Instant) -> AvailabilityReport.OutageCause? {
        causes[workload, default: []].filter { $0.time.containsInstant(moment) }.max { $0.time.start < $1.time.start }?
            .cause
    }

    /// Returns the interval in which one eviction disrupted the workload. The interval ends when the workload has as
    /// many healthy pods as before the eviction. At the latest, it ends `recoveryTimeout` after the run has finished
    /// working on the node. Nil if the workload was already down.
    private static func time(of move: RecordedEviction, _ seen: HealthTimeline) -> TimeRange? {
        let start = move.at + (.zero - clockTolerance)
        let before = seen.maxHealthy(from: start, through: move.at)
        if before == 0 { return nil }
        let limit = move.workedUntil + recoveryTimeout
        // Find when the eviction reduced the number of healthy pods. The number can drop late, because the replacement
        // pod may be Ready long before the evicted pod ends. So search until the evicted pod is gone.
        let loss = seen.loss(of: before, since: start, by: move.at, to: move.goneAt + clockTolerance)
        let end = seen.next(healthy: before, from: loss ?? move.goneAt + clockTolerance) ?? limit
        return TimeRange(from: start, to: min(end, limit))
    }
}

/// A pod that a run has evicted or deleted.
private struct RecordedEviction {
    var pod: PodID
    var at: Instant
    /// The time when the evicted pod was gone. If that was not observed, the time of the eviction (`at`).
    var goneAt: Instant
    /// When the run's work on the pod's node ended or was interrupted.
    var workedUntil: Instant
    var cause: AvailabilityReport.OutageCause
}

extension AnalyzedRun {
    /// The run's evictions, the latest first. The journal is read backwards, because each eviction needs data from
    /// later events, such as when the pod was gone.
    fileprivate var recordedEvictions: [RecordedEviction] {
        var moves: [RecordedEviction] = []
        var gone: [String: Instant] = [:]
        var returns: [String: Instant] = [:]
        var end = window.state == .running ? window.interval.end : events.last?.at ?? window.interval.end
        for (index, entry) in events.enumerated().reversed() {
            switch entry.event {
            case .evictionAdmitted(let node, let pod, let uid), .deletionAdmitted(let node, let pod, let uid, _):
                let workedUntil = returns[node] ?? end
                moves.append(
                    RecordedEviction(
                        pod: pod,
                        at: entry.at,
                        goneAt: gone[uid] ?? entry.at,
                        workedUntil: workedUntil,
                        cause: AvailabilityReport.OutageCause(run: run.id, node: node)
                    )
                )
            case .podGone(_, _, let uid): gone[uid] = entry.at
            case .retired where isManualDrain: break
            case .uncordoned(let node), .leftCordoned(let node, _), .skipped(let node, _, _), .retired(let node),
                .deleted(let node):
                returns[node] = entry.at
            // After a manual drain, the work on the node lasts until the node is uncordoned.
            case .finished where isManualDrain: end = outOfServiceIntervals().last?.end ?? entry.at
            case .halted, .finished, .aborted: (end, returns) = (entry.at, [:])
            // This event shows that a new process has continued the run. So the previous process stopped working at the
            // time of the preceding journal event.
            case .sessionStarted, .resumed: (end, returns) = (events[max(index - 1, 0)].at, [:])
            default: break
            }
        }
        return moves
    }
}

extension AnalyzedRun {
    /// The maximum time for which the client retries one eviction request, including the timeout of the last attempt.
    private static let maxRequestDuration: Duration = .seconds(200)

    /// The evictions for which the journal recorded the API server's response late, or never. Such a pod may have been
    /// evicted at any time after the request was sent.
    fileprivate var evictionsWithLateResponses: [RecordedEviction] {
        var answers: [String: [(at: Instant, event: RunEvent)]] = [:]
        for entry in events {
            switch entry.event {
            case .evictionAdmitted(_, _, let uid), .deletionAdmitted(_, _, let uid, _), .podGone(_, _, let uid),
                .evictionRefused(_, _, let uid, _, _):
                answers[uid, default: []].append((entry.at, entry.event))
            default: break
            }
        }
        let workEnds = Dictionary(recordedEvictions.map { ($0.pod, $0.workedUntil) }, uniquingKeysWith: max)
        return evictionRequests.compactMap { request in
            let answer = answers[request.uid]?.first { $0.at >= request.at }
            switch answer?.event {
            case .evictionRefused: return nil
            case .evictionAdmitted, .deletionAdmitted:
                if let answer, answer.at.since(request.at) < .seconds(1) { return nil }
            default: break
            }
            let end = max(request.at, min(answer?.at ?? window.interval.end, request.at + Self.maxRequestDuration))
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

extension HealthTimeline {
    /// Returns the highest number of healthy pods in the interval. Nil if nothing was observed.
    fileprivate func maxHealthy(from start: Instant, through end: Instant) -> Int? {
        observedSteps(from: start, through: end).map(\.healthy).max()
    }

    /// Returns when an eviction made the number of healthy pods fall below `count`. Nil if the number did not fall. An
    /// earlier drop is ignored if the workload had recovered from it before the eviction.
    fileprivate func loss(of count: Int?, since start: Instant, by eviction: Instant, to end: Instant) -> Instant? {
        let seen = observedSteps(from: start, through: end)
        let whole = seen.lastIndex { $0.at <= eviction && $0.hasHealthyPods(count) }
        return seen.dropFirst(whole.map { $0 + 1 } ?? 0).first { !$0.hasHealthyPods(count) }?.at
    }

    /// Returns the first time, at or after `start`, when at least `count` pods were healthy. If `count` is nil or above
    /// the desired number of pods, the desired number is used.
    fileprivate func next(healthy count: Int?, from start: Instant) -> Instant? {
        if let step = step(at: start), step.hasHealthyPods(count) { return start }
        return steps[indexOfStep(after: start)...].first { $0.hasHealthyPods(count) }?.at
    }

    /// Returns the observed timeline entries that are valid between `start` and `end`. This method is called for
    /// thousands of pods, so it must not scan the whole timeline.
    private func observedSteps(from start: Instant, through end: Instant) -> [DataPoint] {
        let next = indexOfStep(after: start)
        let first = Array(steps[max(next - 1, 0)..<next])
        return (first + steps[next...].prefix(while: { $0.at <= end })).filter(\.observed)
    }
}

extension HealthTimeline.DataPoint {
    /// True if at least `count` pods were observed to be healthy. If `count` is nil or above the desired number of
    /// pods, the desired number is used.
    fileprivate func hasHealthyPods(_ count: Int?) -> Bool { observed && healthy >= min(count ?? wanted, wanted) }
}
