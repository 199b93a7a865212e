package import Availability
import ClusterModel

extension AvailabilityReport {
    package struct Workload: Hashable, Sendable, Codable {
        /// The workload, as `NAMESPACE/NAME`.
        package var workload: String
        package var kind: String
        package var budgets: [String]
        package var figures: AvailabilityStatistics
        package var outages: [Outage]
        /// The workload's readiness over time. Set only if the workload was down, or had fewer healthy pods than a PDB
        /// requires.
        package var readiness: [ReadinessSample]?
        /// True if short entries of `readiness` were merged to shorten the list, otherwise nil. A merged entry shows
        /// the worst state of its parts.
        package var readinessJoined: Bool?
        /// Nil if notes exclude no outage of the workload.
        package var afterExclusions: FiguresAfterExclusions?
    }

    package struct Outage: Hashable, Sendable, Codable {
        package var from: String
        package var to: String
        /// The observed length of the outage, in seconds.
        package var seconds: Double
        /// True if the whole outage was caused by a run's maintenance. Only the part of the outage within the report's
        /// period is checked.
        package var planned: Bool
        /// True if the end of the outage was observed, even if the end was after the report's period.
        package var over: Bool
        /// The run that caused the outage by evicting a pod of the workload. Nil if no run caused it.
        package var cause: OutageCause?
        /// The work between two waves that was running when the outage began, if any. Set only if `cause` is nil.
        package var duringTask: TaskDuringOutage?
        /// The nodes that became NotReady when the outage began. Nil if there were none, or if Evenkeel caused the
        /// outage.
        package var nodesNotReady: [String]?
        /// Why the workload was down, the main reason first. Nil for the outage of a node or of a workload's probe.
        package var reasons: [OutageReason]?
        /// The ID of the incident that the workload's outage belongs to.
        package var incident: String?
        package var note: Note?
    }

    /// The eviction that caused an outage. `run` is a run or a manual drain, and `node` is the evicted pod's node.
    package struct OutageCause: Hashable, Sendable, Codable {
        package var run: String
        package var node: String
    }

    package struct TaskDuringOutage: Hashable, Sendable, Codable {
        package var run: String
        /// The name of the task, with its version.
        package var task: String
    }

    /// A workload's readiness at one instant. The values are valid until the time of the next sample.
    package struct ReadinessSample: Hashable, Sendable, Codable {
        package var at: String
        /// The number of healthy pods. Nil if the workload was not observed.
        package var healthy: Int?
        package var wanted: Int?
        /// The highest number of healthy pods that any PDB of the workload requires.
        package var minHealthy: Int?
        /// True while a PDB of the workload was violated, otherwise nil.
        package var belowBudget: Bool?
        /// True if this entry merges several short entries, so its state applied only part of the time. Otherwise nil.
        package var isIntermittent: Bool?

        private enum CodingKeys: String, CodingKey {
            case at, healthy, wanted
            case minHealthy = "keep"
            case belowBudget
            case isIntermittent = "atTimes"
        }
    }
}

extension AvailabilityHistory {
    /// If a workload's readiness timeline has more entries than this, the report merges consecutive short entries.
    static let readinessLimit = 2000

    /// - Parameter incidents: the incidents of the report.
    func workload(_ member: WorkloadAvailability, _ incidents: [RecordedIncident]) -> AvailabilityReport.Workload {
        let (id, window) = (member.id, member.window)
        let figures = AvailabilityReport.AvailabilityStatistics(member.tally)
        let steps = figures.wasAffected ? readiness(of: id, in: window) : []
        let rest = member.countedTime(appliesExclusions: true)
        let afterExclusions = AvailabilityReport.FiguresAfterExclusions(
            secondsExcluded: member.downtime.excluded.duration.seconds,
            secondsDown: rest.tally.downtime.seconds,
            outages: rest.tally.outages,
            availability: MinimumMonitoredTimeCheck.isEnough(rest.coverage) ? rest.tally.availability : nil
        )
        return AvailabilityReport.Workload(
            workload: id.qualifiedName,
            kind: id.kind,
            budgets: budgetsByWorkload[id, default: []].map(\.description),
            figures: figures,
            outages: member.episodes.map { episode in
                var entry = withCause(AvailabilityReport.Outage(episode.outage, isPlanned: episode.isPlanned), of: id)
                let known = episode.sources.flatMap(reasons(of:)).filter { $0.code != .unknown }.withoutRepeats
                entry.reasons = known.isEmpty ? [.unknown] : known
                entry.incident = incidents.containing(episode.sources[0].seen.start)?.id.description
                entry.note = episode.sources.lazy.compactMap(\.note).first
                return entry
            },
            readiness: figures.wasAffected ? Self.mergeShortSteps(steps, until: window.end) : nil,
            readinessJoined: steps.count > Self.readinessLimit ? true : nil,
            afterExclusions: member.downtime.excluded.isEmpty ? nil : afterExclusions
        )
    }

    /// Returns the outage with its cause added, if the cause is known.
    private func withCause(_ outage: AvailabilityReport.Outage, of id: WorkloadID) -> AvailabilityReport.Outage {
        guard let start = Instant(text: outage.from) else { return outage }
        var outage = outage
        outage.cause = disruptions.cause(of: id, at: start)
        if outage.cause != nil { return outage }
        outage.duringTask = disruptions.task(affecting: id, at: start)
        if outage.duringTask == nil { outage.nodesNotReady = nodesTurnedNotReady(around: start) }
        return outage
    }

    private typealias ReadinessStep = (at: Instant, state: AvailabilityReport.ReadinessSample)

    private func readiness(of id: WorkloadID, in window: TimeRange) -> [ReadinessStep] {
        let own = workloads[id]
        let kept = budgetsByWorkload[id, default: []].compactMap { budgets[$0] }
        let moments = Set(([own].compactMap(\.self) + kept).flatMap { $0.dataPoints.map(\.at) })
        let inside = moments.filter { $0 > window.start && $0 < window.end }.sorted()
        return ([window.start] + inside).map { at in
            let step = own?.dataPoint(at: at)
            let guarding = kept.compactMap { $0.dataPoint(at: at) }.filter(\.observed)
            let seen = step.flatMap { $0.observed ? $0 : nil }
            let state = AvailabilityReport.ReadinessSample(
                at: at.description,
                healthy: seen?.healthy,
                wanted: seen?.wanted,
                minHealthy: guarding.map(\.wanted).max(),
                belowBudget: guarding.contains { $0.healthy < $0.wanted } ? true : nil
            )
            return (at, state)
        }
    }

    /// Shortens a long readiness timeline. Consecutive short entries become one entry with their worst state.
    private static func mergeShortSteps(
        _ steps: [ReadinessStep],
        until end: Instant
    ) -> [AvailabilityReport.ReadinessSample] {
        guard steps.count > readinessLimit, let start = steps.first?.at else { return steps.map(\.state) }
        let short = end.since(start) / (readinessLimit / 2)
        var joined: [(length: Duration, state: AvailabilityReport.ReadinessSample)] = []
        for (index, step) in steps.enumerated() {
            let length = (index + 1 < steps.count ? steps[index + 1].at : end).since(step.at)
            guard length < short, let last = joined.last, last.length < short else {
                joined.append((length, step.state))
                continue
            }
            var state = step.state.isWorse(than: last.state) ? step.state : last.state
            state.at = last.state.at
            if last.state.isIntermittent == true || step.state.rank != last.state.rank { state.isIntermittent = true }
            joined[joined.count - 1] = (last.length + length, state)
        }
        return joined.map(\.state)
    }
}

extension AvailabilityReport.Outage {
    init(_ outage: Outage, isPlanned: Bool) {
        self.init(
            from: "\(outage.start)",
            to: "\(outage.end)",
            seconds: outage.downtime.seconds,
            planned: isPlanned,
            over: outage.isOver
        )
    }
}

extension AvailabilityReport {
    /// The workloads that were down or below their PDB, with their paths in the JSON.
    var affectedWorkloads: [(path: String, row: Workload)] {
        workloads.withPaths("workloads").filter(\.row.figures.wasAffected)
    }

    /// The other workloads, apart by whether they have data.
    var unaffectedWorkloads: (healthy: [Workload], withoutData: [Workload]) {
        let others = workloads.filter { !$0.figures.wasAffected }
        func hasData(_ workload: Workload) -> Bool {
            let isSeenByBudgets =
                workload.figures.coverage == nil && workload.figures.secondsUnobserved < period.seconds
            return workload.figures.secondsObserved > 0 || isSeenByBudgets
        }
        return (others.filter(hasData), others.filter { !hasData($0) })
    }
}

extension AvailabilityReport.ReadinessSample {
    /// True if this state is worse than `other`. From worst to best: down, PDB violated, unobserved, fewer healthy
    /// pods, more healthy pods.
    fileprivate func isWorse(than other: Self) -> Bool {
        (rank, healthy ?? 0) < (other.rank, other.healthy ?? 0)
    }

    fileprivate var rank: Int {
        if healthy == 0, (wanted ?? 0) > 0 { return 0 }
        return belowBudget == true ? 1 : healthy == nil ? 2 : 3
    }
}
