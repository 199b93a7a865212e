package import ClusterModel

/// From the moment at which something was seen to be down until it was seen not to be.
///
/// A gap in the observation does not end it and does not lengthen it: a thing that is down before and after a gap had
/// one outage, of which only the observed part counts.
package struct Outage: Hashable, Sendable {
    /// First seen down.
    package var start: Instant
    /// Last seen down.
    package var end: Instant
    /// Time in which it was seen down; less than from start to end where nobody looked for a while.
    package var down: Duration
    /// It was seen to end, be it after the window.
    package var isOver: Bool
    /// All the time in which it was seen down, also before the window; nil where it did not end in the window.
    package var repairTime: Duration?

    package init(start: Instant, end: Instant, down: Duration, isOver: Bool) {
        self.start = start
        self.end = end
        self.down = down
        self.isOver = isOver
        repairTime = isOver ? down : nil
    }
}

extension HealthTimeline {
    /// The outages in the window, the earliest first, each cut to the window.
    ///
    /// Whether one is over, and how long its repair took, the steps around the window tell.
    package func outages(in window: Interval) -> [Outage] {
        unclippedOutages(until: window.end).compactMap { $0.clipped(to: window) }
    }

    private func unclippedOutages(until end: Instant) -> [FullLengthOutage] {
        guard let first = steps.first, let last = steps.last else { return [] }
        // The last step has a length too, so that it can end an outage.
        let known = Interval(from: first.at, to: max(end, last.at + .milliseconds(1)))
        var episodes: [FullLengthOutage] = []
        for (step, interval) in spans(in: known) where step.observed {
            let continues = episodes.last.map { !$0.isOver } ?? false
            if !step.isDown {
                if continues { episodes[episodes.count - 1].isOver = true }
            } else if continues {
                episodes[episodes.count - 1].down.append(interval)
            } else {
                episodes.append(FullLengthOutage(down: [interval]))
            }
        }
        return episodes
    }
}

/// A whole outage, wherever a window begins or ends.
private struct FullLengthOutage {
    /// When it was seen down, the earliest first.
    var down: [Interval]
    var isOver = false

    /// Nil where it was not seen down in the window.
    func clipped(to window: Interval) -> Outage? {
        let parts = down.compactMap { $0.intersection(window) }
        guard let first = parts.first, let last = parts.last, let end = down.last?.end else { return nil }
        var outage = Outage(start: first.start, end: last.end, down: parts.duration, isOver: isOver)
        outage.repairTime = isOver && end <= window.end ? down.duration : nil
        return outage
    }
}
