package import ClusterModel

/// A period from `start` up to `end`. The end is exclusive.
package struct TimeRange: Hashable, Sendable {
    package var start: Instant
    package var end: Instant

    /// Creates an interval, which is empty unless its end is after its start.
    package init(from start: Instant, to end: Instant) {
        self.start = start
        self.end = end
    }

    package var isEmpty: Bool { end <= start }

    package var duration: Duration { isEmpty ? .zero : end.since(start) }

    /// Returns the overlap of the two intervals. Nil if they do not overlap.
    package func intersection(_ other: TimeRange) -> TimeRange? {
        let common = TimeRange(from: max(start, other.start), to: min(end, other.end))
        return common.isEmpty ? nil : common
    }
}

extension [TimeRange] {
    /// The intervals merged and sorted by start. Intervals that touch or overlap become one.
    package var union: [TimeRange] {
        var merged: [TimeRange] = []
        for interval in filter({ !$0.isEmpty }).sorted(by: { $0.start < $1.start }) {
            if let last = merged.last, interval.start <= last.end {
                merged[merged.count - 1].end = Swift.max(last.end, interval.end)
            } else {
                merged.append(interval)
            }
        }
        return merged
    }

    /// The periods that are covered by more than one interval.
    package var overlaps: [TimeRange] {
        var common: [TimeRange] = []
        var latestEnd: Instant?
        for interval in filter({ !$0.isEmpty }).sorted(by: { $0.start < $1.start }) {
            if let latestEnd { common.append(TimeRange(from: interval.start, to: Swift.min(interval.end, latestEnd))) }
            latestEnd = Swift.max(latestEnd ?? interval.end, interval.end)
        }
        return common.union
    }

    /// The sum of the durations. Overlapping time counts twice.
    package var duration: Duration { reduce(.zero) { $0 + $1.duration } }
}
