import ClusterModel

extension [TimeRange] {
    /// Returns the parts of the intervals that lie in `window`.
    package func clipped(to window: TimeRange) -> [TimeRange] { compactMap { $0.intersection(window) } }

    /// Returns the time that these intervals cover and `others` do not, merged and sorted.
    package func subtracting(_ others: [TimeRange]) -> [TimeRange] {
        var holes = others.union[...]
        var rest: [TimeRange] = []
        for var interval in union {
            while let hole = holes.first, hole.start < interval.end {
                rest.append(TimeRange(from: interval.start, to: hole.start))
                interval.start = Swift.max(interval.start, hole.end)
                // A hole that reaches beyond this interval can also cut the next one.
                if hole.end > interval.end { break }
                holes.removeFirst()
            }
            rest.append(interval)
        }
        return rest.filter { !$0.isEmpty }
    }
}

extension TimeRange {
    /// Records further than this from a period are not read for its report, so that its cost does not grow with the
    /// history.
    private static let reach: Duration = .seconds(400 * 86_400)

    /// The time whose records can still change a report on this period.
    package var surroundings: TimeRange { TimeRange(from: start + (.zero - Self.reach), to: end + Self.reach) }
}
