import Availability
import ClusterModel

/// The health of each workload during a run, as recorded by the run and by `evenkeel watch`. Used for the run's JSON
/// report.
extension AvailabilityHistory {
    /// Returns the workloads that existed during `window`, or that the run itself has recorded.
    func membersOfRun(in window: TimeRange, _ outages: [RecordedOutage]) -> [WorkloadAvailability] {
        let recorded = knownWorkloads.filter { id in
            let isSeen = workloads[id].map { runs[0].workloads[id] != nil || $0.isPresent(in: window) } ?? false
            return isSeen || !budgets(of: id, in: window).isEmpty
        }
        return availability(of: recorded, in: window, outages) { _ in true }
    }

    /// Returns a summary of each workload, the longest downtime first.
    func summaries(of members: [WorkloadAvailability]) -> [SingleRunReport.Workload] {
        members.map(summary).enumerated().sorted { left, right in
            (-left.element.secondsDown, -left.element.secondsBelowBudget, left.offset)
                < (-right.element.secondsDown, -right.element.secondsBelowBudget, right.offset)
        }.map(\.element)
    }

    /// Sums the full durations of the outages and PDB violations that had already begun at `instant`.
    func preexistingDowntime(
        of members: [WorkloadAvailability],
        since instant: Instant
    ) -> SingleRunReport.PreexistingDowntime {
        var before = SingleRunReport.PreexistingDowntime(workloads: [], secondsBelowBudget: 0, secondsDown: 0)
        var down: [(length: Double, workload: String)] = []
        for member in members {
            let below = budgets(of: member.id, in: member.window).flatMap { $0.timeline.belowWanted(in: member.window) }
                .union
            before.secondsBelowBudget += below.filter { $0.start <= instant }.duration.seconds
            let outages = member.episodes.map(\.outage).filter { $0.start <= instant }
            let length = outages.reduce(Duration.zero) { $0 + $1.downtime }.seconds
            if length > 0 { down.append((length, member.id.qualifiedName)) }
        }
        before.secondsDown = down.reduce(0) { $0 + $1.length }
        before.workloads = down.sorted { (-$0.length, $0.workload) < (-$1.length, $1.workload) }.map(\.workload)
        return before
    }

    private func budgets(of id: WorkloadID, in window: TimeRange) -> [(id: BudgetID, timeline: HealthTimeline)] {
        budgetsByWorkload[id, default: []].compactMap { budget in budgets[budget].map { (budget, $0) } }.filter {
            runs[0].budgets[$0.0] != nil || $0.1.isPresent(in: window)
        }
    }

    private func summary(of member: WorkloadAvailability) -> SingleRunReport.Workload {
        let (id, window) = (member.id, member.window)
        let kept = budgets(of: id, in: window)
        let observedTimelines = kept.map(\.timeline) + [workloads[id]].compactMap(\.self)
        let outages = member.episodes.map(\.outage)
        return SingleRunReport.Workload(
            workload: "\(id.namespace)/\(id.name)",
            kind: id.kind,
            hasBudget: !kept.isEmpty,
            budgets: kept.map(\.id).sorted().map(\.description),
            secondsBelowBudget: kept.flatMap { $0.timeline.belowWanted(in: window) }.union.duration.seconds,
            secondsDown: member.downtime.all.duration.seconds,
            secondsUnobserved: observedTimelines.flatMap { $0.observationGaps(in: window) }.subtracting(
                member.seenOtherwise
            ).duration
                .seconds,
            outages: outages.count,
            stillDown: outages.last?.isOver == false
        )
    }
}

extension HealthTimeline {
    /// True if the workload was observed during the time range `window`, and its desired number of pods was above zero.
    fileprivate func isPresent(in window: TimeRange) -> Bool {
        !observedPeriods(in: window).isEmpty && isWanted(in: window)
    }
}
