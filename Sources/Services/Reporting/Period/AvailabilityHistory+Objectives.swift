import Availability
import ClusterModel

extension AvailabilityHistory {
    /// The recent periods for which a report shows burn rates: one hour, one day and three days.
    private static let burnWindows: [Duration] = [.seconds(3600), .seconds(86_400), .seconds(259_200)]

    /// Evaluates an SLO. The time range is the SLO's rolling window or `period`, whichever is longer. Nil if the SLO's
    /// workloads are outside the report's scope.
    func objective(
        _ named: WorkloadSLO,
        about focus: ReportScope,
        in period: TimeRange,
        _ allOutages: [RecordedOutage],
        _ outages: OutagesByWorkload
    ) -> AvailabilityReport.SLOResult? {
        let end = period.end
        let window = TimeRange(from: min(period.start, end + (.zero - named.objective.window)), to: end)
        let matching = knownWorkloads.filter { named.matches($0) && hasRecords($0, in: window) }
        let feltMembers = feltWorkloads(in: window, allOutages, where: named.matches)
        switch focus {
        case .everything: break
        case .workloads(let chosen): if !feltMembers.map(\.id).contains(where: chosen) { return nil }
        case .nodes: return nil
        }
        let members = matching.map { (id: $0, time: countedTime(of: $0, in: window)) }
        let total = members.reduce(CountedTime()) { $0 + $1.time }
        let (tally, time) = (total.tally, total.lifetime)
        let measured = AvailabilityReport.ObjectiveOutcome(named.objective, members)
        let afterExclusions = AvailabilityReport.ObjectiveOutcome(
            named.objective,
            members.map { (id: $0.id, time: $0.time.withoutExclusions(among: outages[$0.id, default: []], in: window)) }
        )
        var felt = AvailabilityReport.FeltResult(named.objective, feltMembers, in: window, periodStart: period.start)
        felt.burnRates = burnRates(named.objective, at: end) { window in
            feltWorkloads(in: window, allOutages, where: named.matches).map {
                $0.countedTime(in: window, appliesExclusions: false)
            }
        }
        return AvailabilityReport.SLOResult(
            workload: named.name,
            workloads: matching.map { "\($0.namespace)/\($0.name)" },
            target: named.objective.availability,
            windowSeconds: named.objective.window.seconds,
            from: window.start.description,
            to: end.description,
            plannedCounts: named.objective.countsPlanned,
            availability: named.objective.countsPlanned ? tally.availability : tally.availabilityWithoutPlanned,
            counted: AvailabilityReport.ErrorBudgetUsage(named.objective, tally, over: time),
            withPlanned: AvailabilityReport.ErrorBudgetUsage(
                named.objective.counting(planned: true),
                tally,
                over: time
            ),
            withoutPlanned: AvailabilityReport.ErrorBudgetUsage(
                named.objective.counting(planned: false),
                tally,
                over: time
            ),
            secondsUnobserved: tally.unobserved.seconds,
            coverage: tally.coverage,
            burnRates: burnRates(named.objective, at: end) { window in matching.map { countedTime(of: $0, in: window) }
            },
            spending: spending(named.objective, of: matching, in: window),
            isMet: measured.met,
            appliesTo: named.objective.appliesTo,
            measured: measured,
            afterExclusions: afterExclusions == measured ? nil : afterExclusions,
            name: named.displayName,
            felt: felt
        )
    }

    private func spending(
        _ objective: AvailabilitySLO,
        of workloads: [WorkloadID],
        in window: TimeRange
    ) -> [AvailabilityReport.ErrorBudgetSpentByOutage] {
        let outages = workloads.flatMap { id in
            let planned = objective.countsPlanned ? [] : plannedOutageIntervals(of: id)
            return self.workloads[id]?.unplannedOutages(in: window, maintenance: planned) ?? []
        }.sorted { ($0.end, $0.start) < ($1.end, $1.start) }
        var spent = Duration.zero
        return outages.map { outage in
            spent += outage.downtime
            return AvailabilityReport.ErrorBudgetSpentByOutage(
                from: outage.start.description,
                to: outage.end.description,
                secondsSpent: spent.seconds
            )
        }
    }

    private func burnRates(
        _ objective: AvailabilitySLO,
        at end: Instant,
        timesOfWorkloads: (TimeRange) -> [CountedTime]
    ) -> [AvailabilityReport.BurnRate] {
        let windows = Self.burnWindows.filter { $0 < objective.window } + [objective.window]
        return windows.compactMap { length -> AvailabilityReport.BurnRate? in
            let times = timesOfWorkloads(TimeRange(from: end + (.zero - length), to: end))
            let total = times.reduce(CountedTime(), +)
            let judged = objective.appliesTo == .each ? times : [total]
            let rates = judged.compactMap { ErrorBudget(objective, $0.tally, over: $0.lifetime).spentShare }
            // A rate of 0 without any data would look like a good hour.
            guard let rate = rates.max(), total.tally.observed > .zero else { return nil }
            return AvailabilityReport.BurnRate(seconds: length.seconds, rate: rate, coverage: total.coverage)
        }
    }

    private func countedTime(of id: WorkloadID, in window: TimeRange) -> CountedTime {
        // A workload without a replica count never counts as down, so it adds no time.
        CountedTime(tally(of: id, in: window), lifetime: existenceInterval(of: id, in: window)?.duration ?? .zero)
    }
}

extension AvailabilitySLO {
    fileprivate func counting(planned: Bool) -> AvailabilitySLO {
        var other = self
        other.countsPlanned = planned
        return other
    }
}

extension AvailabilityReport.ErrorBudgetUsage {
    fileprivate init(_ objective: AvailabilitySLO, _ tally: AvailabilityTotals, over time: Duration) {
        let budget = ErrorBudget(objective, tally, over: time)
        self.init(
            availability: objective.countsPlanned ? tally.availability : tally.availabilityWithoutPlanned,
            secondsAllowed: budget.allowed.seconds,
            secondsSpent: budget.spent.seconds,
            secondsLeft: budget.remaining.seconds,
            spentShare: budget.spentShare
        )
    }
}
