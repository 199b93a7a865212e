import Availability
package import ClusterModel

/// The burn rate of an objective's error budget in a recent interval.
package struct RecentBurnRate: Hashable, Sendable {
    /// The objective's name as written in the settings.
    package var name: String
    package var availability: Double
    /// The length of the recent interval over which the burn rate is computed.
    package var length: Duration
    package var spent: Duration
    /// The downtime that the objective (SLO) allows in the measured interval, summed over all workloads of the
    /// objective.
    package var allowed: Duration
    /// The workloads that had downtime.
    package var workloads: [WorkloadID]
    /// The share of the interval for which the workloads have data.
    package var coverage: Double

    /// The burn rate. At a rate of 1, the error budget is used up exactly at the end of the objective's rolling period.
    package var rate: Double { spent / allowed }

    /// Nil if enough of the interval was observed to trust a low rate.
    package var lackOfData: String? {
        if MinimumMonitoredTimeCheck.isEnough(coverage) { return nil }
        return "SLO \(name) has data for only \(Int(coverage * 100)) % of the last "
            + "\(ReportNumberFormatter.duration(length.seconds)) (90 % is required); run `evenkeel watch`, or "
            + "shorten the gate's `over` period"
    }

    /// Returns a message that the error budget is being spent too fast. Nil if the burn rate is below `limit`.
    package func warningIfAtLeast(_ limit: Double) -> String? {
        if rate < limit { return nil }
        let down = workloads.prefix(3).map { "\($0.namespace)/\($0.name)" }.joined(separator: ", ")
        let times =
            "\(ReportNumberFormatter.ratio(rate)) times the sustainable rate (the gate requires less than \(ReportNumberFormatter.ratio(limit)))"
        return
            "SLO \(name) is burning its error budget at \(times). Downtime was "
            + "\(ReportNumberFormatter.duration(spent.seconds)) in the last "
            + "\(ReportNumberFormatter.duration(length.seconds)); the "
            + "\(ReportNumberFormatter.percent(availability)) target allows "
            + "\(ReportNumberFormatter.duration(allowed.seconds)) in that time (affected: \(down))"
    }
}

extension AvailabilityHistory {
    /// Computes the error budget's burn rate over the last `length` of time, by pods and probes. Nil if no workload of
    /// the SLO was observed.
    ///
    /// Unobserved time counts as uptime. Otherwise a short outage at the start of a run would give a very high rate.
    package func recentBurnRate(of named: WorkloadSLO, over length: Duration) -> RecentBurnRate? {
        let window = TimeRange(from: now + (.zero - length), to: now)
        let matching = availability(in: window, recordedOutages(), where: named.matches)
        if matching.isEmpty { return nil }
        let objective = named.objective
        let times = matching.map { $0.countedTime(appliesExclusions: false) }
        let spent = zip(matching, times).map { (id: $0.id, time: ErrorBudget(objective, $1.tally, over: length).spent) }
        return RecentBurnRate(
            name: named.name,
            availability: objective.availability,
            length: length,
            spent: spent.reduce(.zero) { $0 + $1.time },
            allowed: length * (1 - objective.availability) * matching.count,
            workloads: spent.filter { $0.time > .zero }.map(\.id),
            coverage: times.reduce(CountedTime(), +).coverage ?? 0
        )
    }
}
