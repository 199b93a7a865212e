package import Availability
package import ClusterModel
package import Planning
package import Rollout

extension SingleRunReport {
    /// Builds a run's report from its journal. Unfinished outages last until the run's end, or until `now` if it is
    /// still running.
    ///
    /// - Parameter isActive: false if no process is executing the run. The time after the last journal entry then
    ///   counts as unobserved.
    package init(
        run: RunMetadata,
        plan: Plan,
        events: [TimestampedRunEvent],
        samples: [RunHealthSample],
        evictionRequests: [EvictionRequest] = [],
        watch: RecordedClusterHealth = RecordedClusterHealth(),
        probes: [ProbeMeasurements] = [],
        now: Instant,
        isActive: Bool = true
    ) {
        var entry = AvailabilityHistory.RunLoadedFromJournal(run: run, plan: plan, events: events, samples: samples)
        entry.isActive = isActive
        entry.evictionRequests = evictionRequests
        let history = AvailabilityHistory(cluster: run.cluster, watch: watch, probes: probes, runs: [entry], now: now)
        let (window, timelines) = (history.runs[0].window, history.runs[0].nodeTimelines)
        let time = window.interval
        self.run = Run(run, window)
        self.run.approvals = events.approvals
        let sessions = events.compactMap { if case .sessionStarted(let session) = $0.event { session } else { nil } }
        releases = sessions.map(\.release).withoutRepeats
        nodes = timelines.map(\.summary)
        tasks = history.runs[0].taskSummaries(about: .everything)
        let taskPeriods = history.runs[0].taskPeriods
        let nodePeriods = timelines.flatMap { $0.outOfServicePeriods.map(\.interval) }
        let maintenance = (nodePeriods + taskPeriods).compactMap { $0.intersection(window.interval) }.union
        self.probes = probes.sorted { $0.id < $1.id }.map { record in
            let ready = history.workloads.first { "\($0.key.namespace)/\($0.key.name)" == record.id.workload }
                .map { AvailabilityTotals(own: $0.value, window: time, maintenance: maintenance) }
            return AvailabilityReport.ProbeStatistics(record, in: time, maintenance: maintenance, ready: ready)
        }
        workloads = history.workloads(in: time)
        let recorded = history.incidents(of: history.recordedOutages(), about: .everything)
        let judged = history.judgedTime(in: time, about: .everything)
        overall = AvailabilityReport.Overall(recorded, judged: judged, in: time)
        incidents = recorded.compactMap { history.entry(of: $0, in: time) }
        let firstCordon = events.first { if case .cordoned = $0.event { true } else { false } }?.at
        let firstChange = [firstCordon, taskPeriods.first?.start].compactMap(\.self).min()
        before = history.preexistingDowntime(since: firstChange ?? time.end, in: time)
        leftOut = SkippedNodeEntry.all(of: plan, events)
        nodesNotReady = history.runs[0].nodesNotReady(about: .everything) ?? []
        nodesUnproven = timelines.unprovenNodes ?? []
        changes = ChangeOnMachines.all(in: events)
        evidence = HealthEvidence(events)
        notices = ReportNoteFromPlaybookStep.all(in: events)
        evictions = Self.evictions(events)
        refusals = events.count { if case .evictionRefused = $0.event { true } else { false } }
        mttr = ReliabilityMetrics.meanTimeToRepair(history.outages(in: time))?.seconds
        movesPerPod = window.state == .finished ? Self.movesPerPod(plan, evictions) : nil
        nodeMeanTimeOut = ReliabilityMetrics.mean(timelines.filter(\.wasCordoned).map(\.outOfService))?.seconds
        rebalance = events.lazy.compactMap { if case .rebalanced(let sum) = $0.event { sum } else { nil } }.first
        totals = Totals(
            nodes: nodes.count,
            returned: nodes.count { $0.state == .returned || $0.state == .recovered },
            failed: nodes.count { $0.state == .failed },
            waves: Self.wavesFinished(events),
            evictions: evictions,
            secondsBelowBudget: Self.sum(workloads, \.secondsBelowBudget),
            secondsDown: Self.sum(workloads, \.secondsDown),
            duration: window.interval.duration.seconds
        )
    }

    /// Counts evicted pods, not requests: a resumed run might evict a terminating pod a second time.
    static func evictions(_ events: [TimestampedRunEvent]) -> Int {
        var uids: Set<String> = []
        for entry in events {
            switch entry.event {
            case .evictionAdmitted(_, _, let uid), .deletionAdmitted(_, _, let uid, _): uids.insert(uid)
            default: break
            }
        }
        return uids.count
    }

    static func movesPerPod(_ plan: Plan, _ evictions: Int) -> Double? {
        let pods = Set(plan.waves.flatMap { $0.moves.map(\.pod) }).count
        return pods > 0 ? Double(evictions) / Double(pods) : nil
    }

    private static func wavesFinished(_ events: [TimestampedRunEvent]) -> Int {
        var waves: Set<Int> = []
        for entry in events {
            if case .waveFinished(let wave) = entry.event { waves.insert(wave) }
        }
        return waves.count
    }

    /// Sums whole milliseconds, so that rounding errors do not accumulate.
    private static func sum(_ workloads: [Workload], _ seconds: KeyPath<Workload, Double>) -> Double {
        let milliseconds = workloads.reduce(0.0) { $0 + ($1[keyPath: seconds] * 1000).rounded() }
        return milliseconds / 1000
    }
}

extension SingleRunReport.Run {
    fileprivate init(_ run: RunMetadata, _ window: RunTimeSpan) {
        self.init(
            id: run.id,
            cluster: run.cluster,
            startedAt: run.startedAt.description,
            startedBy: run.startedBy,
            endedAt: window.endedAt?.description,
            state: window.state,
            reason: window.reason
        )
    }
}
