package import ClusterModel

/// A period in which an object, such as a workload, was down.
///
/// If the object is down both before and after a gap in the observation, that is one outage. The gap does not count as
/// downtime.
package struct Outage: Hashable, Sendable {
    /// The time when the object was first seen down.
    package var start: Instant
    /// The time when the object was last seen down.
    package var end: Instant
    /// The observed downtime. Less than the time from `start` to `end` if the cluster was not observed during a part of
    /// the outage.
    package var downtime: Duration
    /// True if the end of the outage was observed, even if the end was after the report's period.
    package var isOver: Bool
    /// The outage's whole observed downtime, including any part before the report's period. Set only if the outage
    /// ended in that period.
    package var repairTime: Duration?

    package init(start: Instant, end: Instant, downtime: Duration, isOver: Bool) {
        self.start = start
        self.end = end
        self.downtime = downtime
        self.isOver = isOver
        repairTime = isOver ? downtime : nil
    }
}

extension HealthTimeline {
    /// Returns the outages in `window`, the earliest first, each clipped to `window`.
    package func outages(in window: TimeRange) -> [Outage] {
        unclippedOutages(until: window.end).compactMap { $0.clipped(to: window) }
    }

    private func unclippedOutages(until end: Instant) -> [OutageIgnoringReportPeriod] {
        guard let first = dataPoints.first, let last = dataPoints.last else { return [] }
        // Add a millisecond, because the end of a range is exclusive and the last data point might end an outage.
        let known = TimeRange(from: first.at, to: max(end, last.at + .milliseconds(1)))
        var episodes: [OutageIgnoringReportPeriod] = []
        for (step, interval) in spans(in: known) where step.observed {
            let continues = episodes.last.map { !$0.isOver } ?? false
            if !step.isDown {
                if continues { episodes[episodes.count - 1].isOver = true }
            } else if continues {
                episodes[episodes.count - 1].down.append(interval)
            } else {
                episodes.append(OutageIgnoringReportPeriod(down: [interval]))
            }
        }
        return episodes
    }
}

/// An outage from its start to its end, not clipped to the period of a report.
private struct OutageIgnoringReportPeriod {
    /// The periods in which the object was seen down, the earliest first.
    var down: [TimeRange]
    var isOver = false

    /// Returns the part of the outage that lies within the period `window`. Nil if the object was not seen down in that
    /// period.
    func clipped(to window: TimeRange) -> Outage? {
        let parts = down.compactMap { $0.intersection(window) }
        guard let first = parts.first, let last = parts.last, let end = down.last?.end else { return nil }
        var outage = Outage(start: first.start, end: last.end, downtime: parts.duration, isOver: isOver)
        outage.repairTime = isOver && end <= window.end ? down.duration : nil
        return outage
    }
}
