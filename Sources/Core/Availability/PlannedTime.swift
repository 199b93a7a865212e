package import ClusterModel

extension HealthTimeline {
    /// The planned part of each outage that began before `end`: from its begin in maintenance up to the end of that.
    ///
    /// An outage may have begun long before the time that a report is about. So each part of it is the same in every report.
    package func plannedOutages(until end: Instant, by maintenance: [Interval]) -> [Interval] {
        guard !maintenance.isEmpty, let first = steps.first?.at else { return [] }
        let outages = outages(in: Interval(from: first, to: end))
        return outages.map { Interval(from: $0.start, to: $0.end) }.planned(by: maintenance)
    }

    /// What is left of the outages in the window without their planned parts.
    package func unplannedOutages(in window: Interval, maintenance: [Interval]) -> [Outage] {
        let planned = plannedOutages(until: window.end, by: maintenance)
        return outages(in: window).compactMap { outage in
            guard let part = planned.first(where: { $0.start <= outage.start && outage.start < $0.end }) else {
                return outage
            }
            if outage.end <= part.end { return nil }
            var rest = outage
            rest.start = part.end
            rest.down = down(in: Interval(from: part.end, to: outage.end)).duration
            return rest
        }
    }
}

extension Outage {
    /// Whether all of it lies in one of these planned parts.
    package func isPlanned(in parts: [Interval]) -> Bool { parts.contains { $0.start <= start && end <= $0.end } }
}

extension [Interval] {
    /// Of each time that began in maintenance, the part up to the end of that maintenance.
    func planned(by maintenance: [Interval]) -> [Interval] {
        let maintenance = maintenance.union
        return compactMap { time in
            let cause = maintenance.first { $0.start <= time.start && time.start < $0.end }
            return cause.map { Interval(from: time.start, to: Swift.min(time.end, $0.end)) }
        }
    }
}
