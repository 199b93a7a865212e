import Availability
package import ClusterModel

/// How fast the error budget of an objective went in the time up to a moment.
package struct RecentErrorBudgetBurnRate: Hashable, Sendable {
    /// The objective, as the settings write it, and what it promises.
    package var name: String
    package var availability: Double
    /// How far back from the moment.
    package var length: Duration
    package var spent: Duration
    /// What the objective allows in that time, of all its workloads together.
    package var allowed: Duration
    /// That had pods down.
    package var workloads: [WorkloadID]

    /// 1 spends exactly the budget over the objective's window.
    package var rate: Double { spent / allowed }

    /// What is wrong, with the numbers; nil where the rate is below the limit.
    package func excess(over limit: Double) -> String? {
        if rate < limit { return nil }
        let down = workloads.prefix(3).map { "\($0.namespace)/\($0.name)" }.joined(separator: ", ")
        let times =
            "\(ReportNumberFormatter.ratio(rate)) times as fast as it may, and must stay below \(ReportNumberFormatter.ratio(limit))"
        return
            "the error budget of \(name) burns \(times): \(ReportNumberFormatter.duration(spent.seconds)) down in the last "
            + "\(ReportNumberFormatter.duration(length.seconds)), where \(ReportNumberFormatter.percent(availability)) allows "
            + "\(ReportNumberFormatter.duration(allowed.seconds)) (\(down))"
    }
}

extension AvailabilityHistory {
    /// Time that nobody looked at counts as time without an outage here, so that a run's first minute alone does not make
    /// a fire of a spark.
    ///
    /// - Returns: nil where nobody has seen a workload of the objective.
    package func burn(of named: NamedObjective, over length: Duration) -> RecentErrorBudgetBurnRate? {
        let window = Interval(from: now + (.zero - length), to: now)
        let matching = knownWorkloads.filter { named.matches($0) && hasRecords($0, in: window) }
        if matching.isEmpty { return nil }
        let objective = named.objective
        let spent = matching.map {
            (id: $0, time: ErrorBudget(objective, tally(of: $0, in: window), over: length).spent)
        }
        return RecentErrorBudgetBurnRate(
            name: named.name,
            availability: objective.availability,
            length: length,
            spent: spent.reduce(.zero) { $0 + $1.time },
            allowed: length * (1 - objective.availability) * matching.count,
            workloads: spent.filter { $0.time > .zero }.map(\.id)
        )
    }
}
