import Availability
import ClusterModel

/// What the run and a watcher beside it saw of each workload in the run's time, for the JSON of a run.
extension AvailabilityHistory {
    /// Those that felt something first, the most down leading.
    func workloads(in window: Interval) -> [SingleRunReport.Workload] {
        relevantWorkloads(in: window).map { summary(of: $0, in: window) }.enumerated().sorted { left, right in
            (-left.element.secondsDown, -left.element.secondsBelowBudget, left.offset)
                < (-right.element.secondsDown, -right.element.secondsBelowBudget, right.offset)
        }.map(\.element)
    }

    func outages(in window: Interval) -> [Outage] {
        relevantWorkloads(in: window).flatMap { workloads[$0]?.outages(in: window) ?? [] }
    }

    /// What had begun by this moment, for as long as it went on.
    func preexistingDowntime(since instant: Instant, in window: Interval) -> SingleRunReport.PreexistingDowntime {
        var before = SingleRunReport.PreexistingDowntime(workloads: [], secondsBelowBudget: 0, secondsDown: 0)
        var down: [(length: Double, workload: String)] = []
        for id in relevantWorkloads(in: window) {
            let below = budgets(of: id, in: window).flatMap { $0.timeline.belowWanted(in: window) }.union
            before.secondsBelowBudget += below.filter { $0.start <= instant }.duration.seconds
            let outages = workloads[id]?.outages(in: window).filter { $0.start <= instant } ?? []
            let length = outages.reduce(Duration.zero) { $0 + $1.down }.seconds
            if length > 0 { down.append((length, "\(id.namespace)/\(id.name)")) }
        }
        before.secondsDown = down.reduce(0) { $0 + $1.length }
        before.workloads = down.sorted { (-$0.length, $0.workload) < (-$1.length, $1.workload) }.map(\.workload)
        return before
    }

    /// What a watcher alone knows, and was not there in this time, is not the run's concern.
    private func relevantWorkloads(in window: Interval) -> [WorkloadID] {
        knownWorkloads.filter { id in
            let isSeen = workloads[id].map { runs[0].workloads[id] != nil || $0.isPresent(in: window) } ?? false
            return isSeen || !budgets(of: id, in: window).isEmpty
        }
    }

    private func budgets(of id: WorkloadID, in window: Interval) -> [(id: BudgetID, timeline: HealthTimeline)] {
        budgetsByWorkload[id, default: []].compactMap { budget in budgets[budget].map { (budget, $0) } }.filter {
            runs[0].budgets[$0.0] != nil || $0.1.isPresent(in: window)
        }
    }

    private func summary(of id: WorkloadID, in window: Interval) -> SingleRunReport.Workload {
        let kept = budgets(of: id, in: window)
        let observedTimelines = kept.map(\.timeline) + [workloads[id]].compactMap(\.self)
        let outages = workloads[id]?.outages(in: window) ?? []
        return SingleRunReport.Workload(
            workload: "\(id.namespace)/\(id.name)",
            kind: id.kind,
            hasBudget: !kept.isEmpty,
            budgets: kept.map(\.id).sorted().map(\.description),
            secondsBelowBudget: kept.flatMap { $0.timeline.belowWanted(in: window) }.union.duration.seconds,
            secondsDown: (workloads[id]?.down(in: window).duration ?? .zero).seconds,
            secondsUnobserved: observedTimelines.flatMap { $0.unobservedSinceFirstStep(in: window) }.union.duration
                .seconds,
            outages: outages.count,
            stillDown: outages.last?.isOver == false
        )
    }
}

extension HealthTimeline {
    /// Somebody looked at it in the window, and it wanted something then.
    fileprivate func isPresent(in window: Interval) -> Bool { !observed(in: window).isEmpty && isWanted(in: window) }
}
