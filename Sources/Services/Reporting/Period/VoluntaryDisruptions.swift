package import Availability
import ClusterModel
import Rollout

/// The periods when a run disrupted each workload, through evictions or work between waves. An outage counts as planned
/// only if it begins in such a period.
package struct VoluntaryDisruptions {
    private var times: [WorkloadID: [TimeRange]] = [:]
    private var causes: [WorkloadID: [(time: TimeRange, cause: AvailabilityReport.OutageCause)]] = [:]
    /// The outages that lasted because a maintenance failed. They are not planned, although an eviction began them.
    private var failures: [WorkloadID: [(time: TimeRange, subject: String)]] = [:]
    private var tasks: [WorkloadID: [(time: TimeRange, task: AvailabilityReport.TaskDuringOutage)]] = [:]
    private var onDrainedNodes: [WorkloadID: [OutageOnDrainedNode]] = [:]

    /// The tolerance for comparing the times of health samples and run events. They are recorded independently, so a
    /// sample can show an eviction slightly too early.
    static let clockTolerance: Duration = .seconds(5)

    /// How long a workload might still be affected after a run has finished a node. Equals the default time that a run
    /// waits for workloads to recover.
    static let recoveryTimeout: Duration = .seconds(900)

    /// Computes the intervals from the runs' evictions and the recorded health of each workload.
    init(
        _ runs: [RunAvailabilityData],
        _ workloads: [WorkloadID: HealthTimeline],
        recordedCauses: [RecordedOutageCause]
    ) {
        // Ignore workloads that never had replicas. Pods are assigned to workloads by name. An empty Deployment `web`
        // would otherwise get the pods of an Argo Rollout `web`.
        let workloadsWithReplicas = workloads.filter { $0.value.dataPoints.contains { $0.wanted > 0 } }
        let owners = PodOwnerResolver(workloadsWithReplicas.keys.sorted())
        // The journal does not say which pod a Service had. So any eviction in its namespace can begin its outage.
        let services = Dictionary(
            grouping: workloads.keys.filter { $0.kind == ServiceOfOnePod.reportedKind },
            by: \.namespace
        )
        for evictedPod in runs.flatMap({ $0.recordedEvictions + $0.evictionsWithLateResponses }) {
            for id in [owners.owner(of: evictedPod.pod)].compactMap(\.self)
                + services[evictedPod.pod.namespace, default: []]
            {
                guard let seen = workloads[id], let time = Self.disruptionInterval(of: evictedPod, seen) else {
                    continue
                }
                times[id, default: []].append(time)
                causes[id, default: []].append((time, evictedPod.cause))
                if evictedPod.leavesFailedNode { failures[id, default: []].append((time, evictedPod.cause.node)) }
            }
        }
        let losses = recordedCauses.filter { $0.reason.code == .nodeNotReady }
        let notReady: [String: [RecordedOutageCause]] = Dictionary(grouping: losses) { $0.reason.subject ?? "" }
        for run in runs {
            for outage in run.outagesOnDrainedNodes(of: workloads, notReady: notReady) {
                let cause = AvailabilityReport.OutageCause(run: run.run.id, node: outage.node)
                times[outage.workload, default: []].append(outage.plannedTime)
                causes[outage.workload, default: []].append((outage.plannedTime, cause))
                onDrainedNodes[outage.workload, default: []].append(outage)
            }
        }
        times = times.mapValues(\.union)
        for run in runs {
            for timeline in run.taskTimelines {
                let task = AvailabilityReport.TaskDuringOutage(run: run.run.id, task: timeline.summary.label)
                for period in timeline.workPeriods { add(task, during: period, to: workloadsWithReplicas) }
            }
        }
        for failure in runs.flatMap(\.maintenanceFailures) { add(failure, to: workloadsWithReplicas) }
    }

    private mutating func add(_ failure: MaintenanceFailure, to workloads: [WorkloadID: HealthTimeline]) {
        for (id, seen) in workloads {
            guard let outage = failure.prolongedOutage(of: id, in: seen) else { continue }
            let isByEviction = causes[id, default: []].contains {
                $0.cause.run == failure.run && $0.cause.node == failure.subject && $0.time.containsInstant(outage.start)
            }
            let isByTask = failure.isTask && task(affecting: id, at: outage.start)?.run == failure.run
            guard isByEviction || isByTask || failure.failedWorkloads.contains(id) else { continue }
            // A probe sees the outage of a pod on a rebooting node earlier than the cluster does.
            let stay = onDrainedNodes[id, default: []].first { $0.plannedTime.containsInstant(outage.start) }
            let time = TimeRange(from: stay?.plannedTime.start ?? outage.start, to: outage.end)
            failures[id, default: []].append((time, failure.subject))
        }
    }

    /// Returns when the reboot was ordered that stopped the workload's pod, for an outage first seen at `moment`.
    func reboot(affecting workload: WorkloadID, at moment: Instant) -> Instant? {
        onDrainedNodes[workload, default: []].first { $0.plannedTime.containsInstant(moment) }?.rebootedAt
    }

    /// Returns the node or the task whose failure kept the workload down in this outage.
    func failedMaintenance(affecting workload: WorkloadID, during outage: TimeRange) -> String? {
        failures[workload]?.first { $0.time.intersection(outage) != nil }?.subject
    }

    /// Returns `planned` without the outages that a failed maintenance has caused.
    private func removingFailures(from planned: [TimeRange], of workload: WorkloadID) -> [TimeRange] {
        failures[workload, default: []].reduce(planned) { rest, failure in
            rest.flatMap { time in
                [
                    TimeRange(from: time.start, to: min(time.end, failure.time.start)),
                    TimeRange(from: max(time.start, failure.time.end), to: time.end),
                ]
            }
            .filter { !$0.isEmpty }
        }
    }

    /// Work between waves, such as a network plugin upgrade, can take any workload down. This records `task` as a
    /// possible cause, until the workload has a healthy pod again. Workloads that were already down are skipped.
    private mutating func add(
        _ task: AvailabilityReport.TaskDuringOutage,
        during period: TimeRange,
        to workloads: [WorkloadID: HealthTimeline]
    ) {
        let (start, end) = (period.start + (.zero - Self.clockTolerance), period.end + Self.clockTolerance)
        let limit = period.end + Self.recoveryTimeout
        for (id, seen) in workloads where seen.maxHealthy(from: start, through: period.start) != 0 {
            let recovery = seen.firstTime(withHealthy: 1, from: end) ?? limit
            tasks[id, default: []].append((TimeRange(from: start, to: min(recovery, limit)), task))
        }
    }

    func taskIntervals(_ workload: WorkloadID) -> [TimeRange] {
        removingFailures(from: tasks[workload, default: []].map(\.time), of: workload)
    }

    /// Work between waves, such as a run-once step, can disrupt a workload. Returns the latest such work that might
    /// have done so at `moment`.
    func task(affecting workload: WorkloadID, at moment: Instant) -> AvailabilityReport.TaskDuringOutage? {
        tasks[workload, default: []].last { $0.time.containsInstant(moment) }?.task
    }

    /// Returns the run's interval, extended by the time that workloads need to recover, and by a margin for slow
    /// probes.
    package static func impactInterval(of run: TimeRange) -> TimeRange {
        TimeRange(from: run.start + (.zero - clockTolerance * 2), to: run.end + recoveryTimeout * 2)
    }

    func intervals(_ workload: WorkloadID) -> [TimeRange] {
        removingFailures(from: times[workload, default: []], of: workload)
    }

    /// Returns the run and node whose eviction disrupted the workload at `moment`. If there were several, returns the
    /// latest.
    func cause(of workload: WorkloadID, at moment: Instant) -> AvailabilityReport.OutageCause? {
        causes[workload, default: []].filter { $0.time.containsInstant(moment) }.max { $0.time.start < $1.time.start }?
            .cause
    }

    /// Returns the period from an eviction until the workload has as many healthy pods as before. Nil if the workload
    /// was already down.
    ///
    /// At the latest, the period ends `recoveryTimeout` after the node's maintenance.
    private static func disruptionInterval(of evictedPod: RecordedEviction, _ seen: HealthTimeline) -> TimeRange? {
        let start = evictedPod.at + (.zero - clockTolerance)
        let before = seen.maxHealthy(from: start, through: evictedPod.at)
        if before == 0 { return nil }
        let limit = evictedPod.workedUntil + recoveryTimeout
        // Find when the number of healthy pods dropped. The drop comes later than the eviction if the replacement is
        // Ready first. So search until the evicted pod is gone.
        let dropTime = seen.firstDrop(
            below: before,
            since: start,
            evictedAt: evictedPod.at,
            until: evictedPod.goneAt + clockTolerance
        )
        let end = seen.firstTime(withHealthy: before, from: dropTime ?? evictedPod.goneAt + clockTolerance) ?? limit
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
    /// True if the pod had to go back, because its node failed after the uncordon.
    var leavesFailedNode = false
}

extension RunAvailabilityData {
    /// The run's evictions, the latest first. The journal is read backwards, because later events show when each pod
    /// was gone.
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
            case .nodeFailed(let node, .verifying, _):
                for index in moves.indices where moves[index].cause.node == node && moves[index].at <= end {
                    moves[index].leavesFailedNode = true
                }
            case .podGone(_, _, let uid): gone[uid] = entry.at
            case .retired where isManualDrain: break
            case .uncordoned(let node), .leftCordoned(let node, _), .skipped(let node, _, _), .retired(let node),
                .deleted(let node):
                returns[node] = entry.at
            // After a manual drain, the work on the node lasts until the node is uncordoned.
            case .finished where isManualDrain: end = outOfServiceIntervals().last?.end ?? entry.at
            case .halted, .finished, .aborted: (end, returns) = (entry.at, [:])
            // A new process has continued the run. So the old process stopped at the preceding event.
            case .sessionStarted, .resumed: (end, returns) = (events[max(index - 1, 0)].at, [:])
            default: break
            }
        }
        return moves
    }
}

extension RunAvailabilityData {
    /// The maximum time for which the client retries one eviction request, including the timeout of the last attempt.
    private static let maxRequestDuration: Duration = .seconds(200)

    /// The evictions whose response was recorded late or never. Such a pod might have been evicted at any time after
    /// the request.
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

    /// Returns when the number of healthy pods fell below `count`, or nil. Ignores a drop that was over before the
    /// eviction.
    fileprivate func firstDrop(
        below count: Int?,
        since start: Instant,
        evictedAt eviction: Instant,
        until end: Instant
    ) -> Instant? {
        let seen = observedSteps(from: start, through: end)
        let whole = seen.lastIndex { $0.at <= eviction && $0.hasHealthyPods(count) }
        return seen.dropFirst(whole.map { $0 + 1 } ?? 0).first { !$0.hasHealthyPods(count) }?.at
    }

    /// Returns when the workload first had `count` healthy pods, or all its desired pods. The search begins at `start`.
    fileprivate func firstTime(withHealthy count: Int?, from start: Instant) -> Instant? {
        if let step = dataPoint(at: start), step.hasHealthyPods(count) { return start }
        return dataPoints[indexOfDataPoint(after: start)...].first { $0.hasHealthyPods(count) }?.at
    }

    /// Returns the observed data points between `start` and `end`. Avoids a full scan, because it is called for
    /// thousands of pods.
    private func observedSteps(from start: Instant, through end: Instant) -> [DataPoint] {
        let next = indexOfDataPoint(after: start)
        let first = Array(dataPoints[max(next - 1, 0)..<next])
        return (first + dataPoints[next...].prefix(while: { $0.at <= end })).filter(\.observed)
    }
}

extension HealthTimeline.DataPoint {
    /// True if at least `count` pods were seen healthy, or all desired pods were.
    fileprivate func hasHealthyPods(_ count: Int?) -> Bool { observed && healthy >= min(count ?? wanted, wanted) }
}
