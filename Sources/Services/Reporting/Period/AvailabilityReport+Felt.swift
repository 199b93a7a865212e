import Availability
import ClusterModel

extension AvailabilityReport {
    /// The downtime of each workload by its pods and its probes. Pages and screens show only these figures.
    package struct Felt: Hashable, Sendable, Codable {
        /// The workloads that were down or below their PDB, the longest downtime first.
        package var workloads: [AffectedWorkload]
        /// The mean time from the start of a workload's outage to the start of its next one.
        package var mtbf: Double?
    }

    package struct AffectedWorkload: Hashable, Sendable, Codable {
        /// The keys have the names of those in ``AvailabilityStatistics``.
        package struct Figures: Hashable, Sendable, Codable {
            package var secondsDown: Double
            package var secondsDownUnplanned: Double
            package var secondsBelowBudget: Double
            /// Outages that overlap count as one.
            package var outages: Int
            package var mttr: Double?
            /// Nil if too little was observed.
            package var availability: Double?
            package var coverage: Double?
        }

        /// The workload, as `NAMESPACE/NAME`.
        package var workload: String
        /// Empty for a workload that only a probe names.
        package var kind: String
        package var figures: Figures
    }

    /// The affected workloads, with their paths in the JSON. A report of release 1.1 has them only by their pods.
    var affectedWorkloads: [(path: String, row: AffectedWorkload)] {
        if let felt { return felt.workloads.withPaths("felt.workloads") }
        return workloads.withPaths("workloads").filter(\.row.figures.wasAffected).map { ($0, AffectedWorkload($1)) }
    }

    /// The workloads with records of pods that were neither down nor below their PDB, apart by whether they have data.
    var unaffectedWorkloads: (healthy: [Workload], withoutData: [Workload]) {
        let affected = Set(affectedWorkloads.map { [$0.row.workload, $0.row.kind] })
        let others = workloads.filter { !affected.contains([$0.workload, $0.kind]) }
        func hasData(_ workload: Workload) -> Bool {
            let isSeenByBudgets =
                workload.figures.coverage == nil && workload.figures.secondsUnobserved < period.seconds
            return workload.figures.secondsObserved > 0 || isSeenByBudgets
        }
        return (others.filter(hasData), others.filter { !hasData($0) })
    }
}

extension AvailabilityReport.AffectedWorkload {
    fileprivate init(_ byPods: AvailabilityReport.Workload) {
        let old = byPods.figures
        let figures = Figures(
            secondsDown: old.secondsDown,
            secondsDownUnplanned: old.secondsDownUnplanned,
            secondsBelowBudget: old.secondsBelowBudget,
            outages: old.outages,
            mttr: old.mttr,
            availability: old.knownAvailability,
            coverage: old.coverage
        )
        self.init(workload: byPods.workload, kind: byPods.kind, figures: figures)
    }
}

extension AvailabilityHistory {
    /// - Parameter tallies: the totals of the report's workloads by their pods, which have the time below a PDB.
    func felt(
        in window: TimeRange,
        about focus: ReportScope,
        _ outages: [RecordedOutage],
        _ tallies: [WorkloadID: AvailabilityTotals]
    ) -> AvailabilityReport.Felt {
        let members = feltWorkloads(in: window, outages, where: focus.includes(workload:))
        var (rows, pauses) = ([AvailabilityReport.AffectedWorkload](), [Duration]())
        for member in members {
            let belowBudget = tallies[member.id]?.belowBudget ?? .zero
            if member.outages.isEmpty, belowBudget == .zero { continue }
            let incidents = RecordedIncident.all(of: member.outages)
            let time = member.countedTime(in: window, appliesExclusions: false)
            let observed = MinimumMonitoredTimeCheck.isEnough(time.coverage) ? time.tally.observed : .zero
            let totals = AvailabilityReport.IncidentTotals(incidents.map(\.outages), in: window, of: observed)
            let figures = AvailabilityReport.AffectedWorkload.Figures(
                secondsDown: totals.secondsDown,
                secondsDownUnplanned: totals.secondsDownUnplanned,
                secondsBelowBudget: belowBudget.seconds,
                outages: totals.incidents,
                mttr: totals.mttr,
                availability: totals.availability,
                coverage: time.coverage
            )
            rows.append(.init(workload: member.id.qualifiedName, kind: member.id.kind, figures: figures))
            let starts = incidents.map { max($0.time.start, window.start) }
            pauses += zip(starts, starts.dropFirst()).map { $1.since($0) }
        }
        rows.sort { left, right in
            (right.figures.secondsDown, right.figures.secondsBelowBudget, left.workload)
                < (left.figures.secondsDown, left.figures.secondsBelowBudget, right.workload)
        }
        return AvailabilityReport.Felt(workloads: rows, mtbf: ReliabilityMetrics.mean(pauses)?.seconds)
    }
}

extension ReportScope {
    fileprivate func includes(workload id: WorkloadID) -> Bool {
        switch self {
        case .everything: true
        case .nodes: false
        case .workloads(let matches): matches(id)
        }
    }
}
