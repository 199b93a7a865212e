import Availability
import ClusterModel
import PlanModel
import Rollout

extension SingleRunReport {
    /// Builds a run's report from its journal. Unfinished outages last until the run's end, or until `now` if it is
    /// still running.
    init(_ history: AvailabilityHistory) {
        let account = history.runs[0]
        let (timeline, time, timelines) = (account.timeline, account.interval, account.nodeTimelines)
        run = Run(
            id: account.run.id,
            cluster: account.run.cluster,
            startedAt: account.run.startedAt.description,
            startedBy: account.run.startedBy,
            endedAt: account.endedAt,
            state: timeline.state,
            reason: timeline.reason,
            approvals: account.approvals
        )
        releases = timeline.processes.sessions.map(\.record.release).withoutRepeats
        nodes = timelines.map(\.summary)
        tasks = account.taskSummaries(about: .everything)
        probes = history.probes(in: time, about: .everything).sorted { ($0.workload, $0.name) < ($1.workload, $1.name) }
        let outages = history.recordedOutages()
        let members = history.membersOfRun(in: time, outages)
        workloads = history.summaries(of: members)
        let recorded = history.incidents(of: outages, about: .everything)
        overall = AvailabilityReport.Overall(
            recorded,
            judged: history.judgedTime(in: time, about: .everything),
            in: time
        )
        incidents = recorded.compactMap { history.entry(of: $0, in: time) }
        let changeStarts =
            timelines.flatMap(\.outOfServicePeriods).map(\.interval.start) + account.taskPeriods.map(\.start)
        before = history.preexistingDowntime(of: members, since: changeStarts.min() ?? time.end)
        leftOut = account.skippedNodes
        nodesNotReady = account.nodesNotReady(about: .everything) ?? []
        nodesUnproven = timelines.unprovenNodes ?? []
        changes = ChangeOnMachines.all(in: timeline)
        evidence = HealthEvidence(timeline)
        notices = ReportNoteFromPlaybookStep.all(in: timeline)
        evictions = timeline.nodes.reduce(Set(timeline.evictions.admitted.map(\.uid)).count) {
            $0 + $1.restoredEvictions
        }
        refusals = timeline.evictions.refused.count
        mttr = ReliabilityMetrics.meanTimeToRepair(members.flatMap(\.episodes).map(\.outage))?.seconds
        movesPerPod = account.movesPerPod(evictions: evictions)
        nodeMeanTimeOut = timelines.meanTimeOutOfService
        rebalance = timeline.remarks.rebalance
        totals = Totals(
            nodes: nodes.count,
            returned: timelines.count(where: \.isMaintained),
            failed: nodes.count { $0.state == .failed },
            waves: timeline.waves.finished.count,
            evictions: evictions,
            secondsBelowBudget: Self.sum(workloads, \.secondsBelowBudget),
            secondsDown: Self.sum(workloads, \.secondsDown),
            duration: time.duration.seconds
        )
    }

    /// Sums whole milliseconds, so that rounding errors do not accumulate.
    private static func sum(_ workloads: [Workload], _ seconds: KeyPath<Workload, Double>) -> Double {
        let milliseconds = workloads.reduce(0.0) { $0 + ($1[keyPath: seconds] * 1000).rounded() }
        return milliseconds / 1000
    }
}
