package import ClusterModel

extension HealthTimeline {
    /// Returns the planned downtime before `end`. An outage is planned if it begins during maintenance, but only until
    /// the maintenance ends.
    ///
    /// The whole timeline is searched, so that all reports classify an outage the same way.
    package func plannedOutages(until end: Instant, by maintenance: [TimeRange]) -> [TimeRange] {
        guard !maintenance.isEmpty, let first = dataPoints.first?.at else { return [] }
        let outages = outages(in: TimeRange(from: first, to: end))
        return outages.map { TimeRange(from: $0.start, to: $0.end) }.planned(by: maintenance)
    }
}

extension Outage {
    /// True if the whole outage lies within one of `parts`, the intervals of planned downtime.
    package func isPlanned(in parts: [TimeRange]) -> Bool { parts.contains { $0.start <= start && end <= $0.end } }
}

extension [TimeRange] {
    /// Keeps only the intervals that start during a maintenance. Shortens each one so that it ends no later than that
    /// maintenance.
    func planned(by maintenance: [TimeRange]) -> [TimeRange] {
        let maintenance = maintenance.union
        return compactMap { time in
            let cause = maintenance.first { $0.start <= time.start && time.start < $0.end }
            return cause.map { TimeRange(from: time.start, to: Swift.min(time.end, $0.end)) }
        }
    }
}
