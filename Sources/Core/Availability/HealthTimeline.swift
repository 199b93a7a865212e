package import ClusterModel

/// The number of healthy pods of a workload or PDB over time. Each `DataPoint` is valid until the next one.
package struct HealthTimeline: Hashable, Sendable {
    package struct DataPoint: Hashable, Sendable {
        package var at: Instant
        package var healthy: Int
        /// The desired number of pods; 0 if none is wanted.
        package var wanted: Int
        /// False if the cluster was not observed. `healthy` and `wanted` then have no meaning.
        package var observed: Bool

        package init(at: Instant, healthy: Int, wanted: Int, observed: Bool = true) {
            self.at = at
            self.healthy = healthy
            self.wanted = wanted
            self.observed = observed
        }

        /// True if no pod is healthy although some are wanted.
        package var isDown: Bool { observed && healthy <= 0 && wanted > 0 }

        var isBelow: Bool { observed && healthy < wanted }
    }

    /// The data points, sorted by time. Of two with the same time, the later one in the array wins.
    package let dataPoints: [DataPoint]

    package init(_ dataPoints: [DataPoint]) {
        let ordered = dataPoints.enumerated().sorted { ($0.element.at, $0.offset) < ($1.element.at, $1.offset) }
        self.dataPoints = ordered.map(\.element)
    }

    /// Returns the periods in which no pod was healthy although some were wanted.
    package func downPeriods(in window: TimeRange) -> [TimeRange] { intervals(in: window) { $0.isDown } }

    /// Returns the periods with fewer healthy pods than wanted. For a PDB, these are its violations.
    package func belowWanted(in window: TimeRange) -> [TimeRange] { intervals(in: window) { $0.isBelow } }

    package func observedPeriods(in window: TimeRange) -> [TimeRange] { intervals(in: window) { $0.observed } }

    /// Returns the periods that count as neither uptime nor downtime. Includes the time before the first data point.
    package func unobservedPeriods(in window: TimeRange) -> [TimeRange] {
        var gaps: [TimeRange] = []
        var end = window.start
        for seen in observedPeriods(in: window) {
            gaps.append(TimeRange(from: end, to: seen.start))
            end = seen.end
        }
        gaps.append(TimeRange(from: end, to: window.end))
        return gaps.filter { !$0.isEmpty }
    }

    /// True if the workload had desired replicas in at least one observation in `window`. Also true if there are no
    /// observations.
    package func isWanted(in window: TimeRange) -> Bool {
        let seen = spans(in: window).filter(\.step.observed)
        return seen.isEmpty || seen.contains { $0.step.wanted > 0 }
    }

    private func intervals(in window: TimeRange, where holds: (DataPoint) -> Bool) -> [TimeRange] {
        spans(in: window).compactMap { holds($0.step) ? $0.interval : nil }.union
    }

    /// Returns the data point that is valid at `instant`. Nil before the first one.
    package func dataPoint(at instant: Instant) -> DataPoint? {
        let next = indexOfDataPoint(after: instant)
        return next > 0 ? dataPoints[next - 1] : nil
    }

    /// Returns the index of the first data point after `instant`, or `dataPoints.count` if there is none.
    package func indexOfDataPoint(after instant: Instant) -> Int {
        var low = 0
        var high = dataPoints.count
        while low < high {
            let middle = (low + high) / 2
            if dataPoints[middle].at <= instant { low = middle + 1 } else { high = middle }
        }
        return low
    }

    /// Returns each data point with the part of `window` in which it is valid.
    func spans(in window: TimeRange) -> [(step: DataPoint, interval: TimeRange)] {
        dataPoints.indices.compactMap { index in
            let end = index + 1 < dataPoints.count ? dataPoints[index + 1].at : window.end
            let whole = TimeRange(from: dataPoints[index].at, to: max(end, dataPoints[index].at))
            return whole.intersection(window).map { (dataPoints[index], $0) }
        }
    }
}
