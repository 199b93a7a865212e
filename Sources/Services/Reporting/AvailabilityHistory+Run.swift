import Availability
import ClusterModel

/// The health of each workload during a run, as recorded by the run and by `evenkeel watch`. Used for the run's JSON
/// report.
extension AvailabilityHistory {
    /// Returns a summary of each workload, sorted by downtime, the longest first.
    func workloads(in window: TimeRange) -> [SingleRunReport.Workload] {
        relevantWorkloads(in: window).map { summary(of: $0, in: window) }.enumerated().sorted { left, right in
            (-left.element.secondsDown, -left.element.secondsBelowBudget, left.offset)
                < (-right.element.secondsDown, -right.element.secondsBelowBudget, right.offset)
        }.map(\.element)
    }

    func outages(in window: TimeRange) -> [Outage] {
        relevantWorkloads(in: window).flatMap { workloads[$0]?.outages(in: window) ?? [] }
    }

    /// Sums the full durations of the outages and PDB violations that had already begun at `instant`.
    func preexistingDowntime(since instant: Instant, in window: TimeRange) -> SingleRunReport.PreexistingDowntime {
        var before = SingleRunReport.PreexistingDowntime(workloads: [], secondsBelowBudget: 0, secondsDown: 0)
        var down: [(length: Double, workload: String)] = []
        for id in relevantWorkloads(in: window) {
            let below = budgets(of: id, in: window).flatMap { $0.timeline.belowWanted(in: window) }.union
            before.secondsBelowBudget += below.filter { $0.start <= instant }.duration.seconds
            let outages = workloads[id]?.outages(in: window).filter { $0.start <= instant } ?? []
            let length = outages.reduce(Duration.zero) { $0 + $1.downtime }.seconds
            if length > 0 { down.append((length, "\(id.namespace)/\(id.name)")) }
        }
        before.secondsDown = down.reduce(0) { $0 + $1.length }
        before.workloads = down.sorted { (-$0.length, $0.workload) < (-$1.length, $1.workload) }.map(\.workload)
        return before
    }

    /// Returns the workloads that existed during `window`, or that the run itself has recorded.
    private func relevantWorkloads(in window: TimeRange) -> [WorkloadID] {
        knownWorkloads.filter { id in
            let isSeen = workloads[id].map { runs[0].workloads[id] != nil || $0.isPresent(in: window) } ?? false
            return isSeen || !budgets(of: id, in: window).isEmpty
        }
    }

    private func budgets(of id: WorkloadID, in window: TimeRange) -> [(id: BudgetID, timeline: HealthTimeline)] {
        budgetsByWorkload[id, default: []].compactMap { budget in budgets[budget].map { (budget, $0) } }.filter {
            runs[0].budgets[$0.0] != nil || $0.1.isPresent(in: window)
        }
    }

    private func summary(of id: WorkloadID, in window: TimeRange) -> SingleRunReport.Workload {
        let kept = budgets(of: id, in: window)
        let observedTimelines = kept.map(\.timeline) + [workloads[id]].compactMap(\.self)
        let outages = workloads[id]?.outages(in: window) ?? []
        return SingleRunReport.Workload(
            workload: "\(id.namespace)/\(id.name)",
            kind: id.kind,
            hasBudget: !kept.isEmpty,
            budgets: kept.map(\.id).sorted().map(\.description),
            secondsBelowBudget: kept.flatMap { $0.timeline.belowWanted(in: window) }.union.duration.seconds,
            secondsDown: (workloads[id]?.downPeriods(in: window).duration ?? .zero).seconds,
            secondsUnobserved: observedTimelines.flatMap { $0.observationGaps(in: window) }.union.duration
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
