package import Availability
import ClusterModel
import Rollout

/// The periods when a run disrupted each workload, through evictions or work between waves. An outage counts as planned
/// only if it begins in such a period.
package struct VoluntaryDisruptions {
    private var times: [WorkloadID: [TimeRange]] = [:]
    private var causes: [WorkloadID: [(time: TimeRange, cause: AvailabilityReport.OutageCause)]] = [:]
    /// The outages that lasted because a maintenance failed. They are not planned, although an eviction began them.
    private var failures: [WorkloadID: [(time: TimeRange, cause: AvailabilityReport.OutageCause)]] = [:]
    /// For each node that has failed, from the end of its drain until the failure.
    private var failedWork: [(time: TimeRange, cause: AvailabilityReport.OutageCause)] = []
    private var tasks: [WorkloadID: [(time: TimeRange, task: AvailabilityReport.TaskDuringOutage)]] = [:]
    private var afterAPIOutages: [WorkloadID: [(time: TimeRange, cause: AvailabilityReport.OutageCause)]] = [:]
    private var onDrainedNodes: [WorkloadID: [OutageOnDrainedNode]] = [:]

    /// The tolerance for comparing the times of health samples and run events. They are recorded independently, so a
    /// sample can show an eviction slightly too early.
    static let clockTolerance: Duration = .seconds(5)

    /// How long a workload might still be affected after a run has finished a node. Equals the default time that a run
    /// waits for workloads to recover.
    static let recoveryTimeout: Duration = .seconds(900)

    /// A node is NotReady after 50 seconds without a heartbeat, and its pods need a moment more.
    private static let aftermathOfAPIOutage: Duration = .seconds(90)

    /// Computes the intervals from the runs' evictions and the recorded health of each workload.
    init(
        _ runs: [RunAvailabilityData],
        _ workloads: [WorkloadID: HealthTimeline],
        recordedCauses: [RecordedOutageCause],
        apiOutages: [ControlPlaneHistory.APIOutage]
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
                if evictedPod.leavesFailedNode { failures[id, default: []].append((time, evictedPod.cause)) }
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
        for cause in recordedCauses {
            if let seen = workloads[cause.workload] { addUnrecordedEviction(cause, seen, runs) }
        }
        for outage in apiOutages { add(outage, to: workloadsWithReplicas, recordedCauses) }
        times = times.mapValues(\.union)
        for run in runs {
            for timeline in run.taskTimelines {
                let task = AvailabilityReport.TaskDuringOutage(run: run.run.id, task: timeline.summary.label)
                for period in timeline.workPeriods { add(task, during: period, to: workloadsWithReplicas) }
            }
        }
        for run in runs {
            for failure in run.timeline.failures { add(failure, of: run, to: workloadsWithReplicas) }
        }
    }

    /// The cluster's copy of a run has no evictions, and a manual drain has no copy. But the cluster has shown that the pod
    /// left a node which Evenkeel had cordoned.
    private mutating func addUnrecordedEviction(
        _ recorded: RecordedOutageCause,
        _ seen: HealthTimeline,
        _ runs: [RunAvailabilityData]
    ) {
        guard [.eviction, .otherDrain].contains(recorded.reason.code), let node = recorded.reason.subject,
            cause(of: recorded.workload, at: recorded.at) == nil
        else { return }
        let work = runs.reversed().lazy.filter { !$0.timeline.isCordonOnly }.compactMap { run in
            run.outOfServiceIntervals { $0 == node }.first {
                $0.extended(by: Self.clockTolerance).containsInstant(recorded.at)
            }
            .map { (run: run, end: $0.end) }
        }.first
        // A run whose own journal is here has recorded all its evictions.
        if let work, work.run.observedIntervals.contains(where: { $0.containsInstant(recorded.at) }) { return }
        guard work != nil || recorded.reason.code == .eviction else { return }
        let limit = (work?.end ?? recorded.at) + Self.recoveryTimeout
        let end = min(seen.firstTime(withHealthy: 1, from: recorded.at + Self.clockTolerance) ?? limit, limit)
        let time = TimeRange(from: recorded.at + (.zero - Self.clockTolerance), to: end)
        times[recorded.workload, default: []].append(time)
        guard let work else { return }
        causes[recorded.workload, default: []].append((time, .init(run: work.run.run.id, node: node)))
    }

    /// Without the API, nodes miss their heartbeats, so their pods can lose their readiness when it is back. A workload
    /// with a cause of its own, or one that stays down, has another problem.
    private mutating func add(
        _ outage: ControlPlaneHistory.APIOutage,
        to workloads: [WorkloadID: HealthTimeline],
        _ recordedCauses: [RecordedOutageCause]
    ) {
        guard let run = outage.run, let node = outage.reason.subject, outage.reason.code != .task else { return }
        let (time, cause) = (
            outage.time.extended(by: Self.aftermathOfAPIOutage), AvailabilityReport.OutageCause(run: run, node: node)
        )
        let explained = Set(
            recordedCauses.filter {
                time.containsInstant($0.at) && ![.nodeNotReady, .readinessFailed].contains($0.reason.code)
            }
            .map(\.workload)
        )
        for (id, seen) in workloads where !explained.contains(id) && seen.dataPoint(at: time.end)?.isDown != true {
            // An outage that began earlier keeps its own cause.
            guard seen.maxHealthy(from: time.start + (.zero - Self.clockTolerance), through: time.start) != 0 else {
                continue
            }
            afterAPIOutages[id, default: []].append((time, cause))
            if outage.isFailure {
                failures[id, default: []].append((time, cause))
            } else {
                times[id, default: []].append(time)
            }
        }
    }

    private mutating func add(
        _ failure: MaintenanceFailure,
        of run: RunAvailabilityData,
        to workloads: [WorkloadID: HealthTimeline]
    ) {
        let cause = AvailabilityReport.OutageCause(run: run.run.id, node: failure.subject)
        if let work = run.nodeTimelines.first(where: { $0.name == failure.subject })?.workPeriods.last(where: {
            $0.time.start <= failure.at
        }) {
            failedWork.append((TimeRange(from: work.time.start, to: failure.at), cause))
        }
        for (id, seen) in workloads {
            guard let outage = failure.prolongedOutage(of: id, in: seen) else { continue }
            let isByEviction = causes[id, default: []].contains {
                $0.cause == cause && $0.time.containsInstant(outage.start)
            }
            let isByTask = failure.isTask && task(affecting: id, at: outage.start)?.run == cause.run
            guard isByEviction || isByTask || failure.failedWorkloads.contains(id) else { continue }
            // A probe sees the outage of a pod on a rebooting node earlier than the cluster does.
            let stay = onDrainedNodes[id, default: []].first { $0.plannedTime.containsInstant(outage.start) }
            let time = TimeRange(from: stay?.plannedTime.start ?? outage.start, to: outage.end)
            failures[id, default: []].append((time, cause))
        }
    }

    /// Returns when the reboot was ordered that stopped the workload's pod, for an outage first seen at `moment`.
    func reboot(affecting workload: WorkloadID, at moment: Instant) -> Instant? {
        onDrainedNodes[workload, default: []].first { $0.plannedTime.containsInstant(moment) }?.rebootedAt
    }

    /// Returns the node or the task whose failure kept the workload down in this outage.
    func failedMaintenance(affecting workload: WorkloadID, during outage: TimeRange) -> AvailabilityReport.OutageCause?
    {
        failures[workload]?.first { $0.time.intersection(outage) != nil }?.cause
    }

    /// For an outage without another explanation: the node during whose work it began, and that failed while it lasted.
    func failedWork(during outage: TimeRange) -> AvailabilityReport.OutageCause? {
        failedWork.last { $0.time.containsInstant(outage.start) && $0.time.end <= outage.end }?.cause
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
            .cause ?? afterAPIOutages[workload]?.last { $0.time.containsInstant(moment) }?.cause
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

extension MaintenanceFailure {
    /// A workload that is healthy this soon, and without the node, was only moving when the node failed.
    private static let timeToMove: Duration = .seconds(60)

    /// Returns the whole outage that was open at the failure, up to the first sight of a healthy pod. Nil if there was
    /// none, or if the failure did not delay its end.
    fileprivate func prolongedOutage(of workload: WorkloadID, in timeline: HealthTimeline) -> TimeRange? {
        guard timeline.dataPoint(at: at)?.isDown == true else { return nil }
        let next = timeline.indexOfDataPoint(after: at)
        let end = timeline.dataPoints[next...].first { $0.observed && !$0.isDown }?.at ?? Instant(milliseconds: .max)
        if end <= min(at + Self.timeToMove, returnedAt ?? end), !failedWorkloads.contains(workload) { return nil }
        let before = timeline.dataPoints[..<next].reversed().prefix { !$0.observed || $0.isDown }
        return before.last(where: \.isDown).map { TimeRange(from: $0.at, to: end) }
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
