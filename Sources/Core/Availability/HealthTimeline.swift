package import ClusterModel

/// The number of healthy pods of one object, such as a workload or a PDB, over time.
///
/// Each entry (a `DataPoint`) is valid until the next entry. Nothing is known about the time before the first entry.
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

    /// The entries of the timeline, sorted by time. If two entries have the same time, the later one in the array is
    /// used.
    package let steps: [DataPoint]

    package init(_ steps: [DataPoint]) {
        let ordered = steps.enumerated().sorted { ($0.element.at, $0.offset) < ($1.element.at, $1.offset) }
        self.steps = ordered.map(\.element)
    }

    /// Returns the periods in which no pod was healthy although some were wanted.
    package func down(in window: TimeRange) -> [TimeRange] { intervals(in: window) { $0.isDown } }

    /// Returns the periods with fewer healthy pods than wanted. For a PDB, these are its violations.
    package func belowWanted(in window: TimeRange) -> [TimeRange] { intervals(in: window) { $0.isBelow } }

    /// Returns the periods that were observed.
    package func observed(in window: TimeRange) -> [TimeRange] { intervals(in: window) { $0.observed } }

    /// Returns the periods that were not observed, including the time before the timeline's first entry. These periods
    /// count as neither uptime nor downtime.
    package func unobserved(in window: TimeRange) -> [TimeRange] {
        var gaps: [TimeRange] = []
        var end = window.start
        for seen in observed(in: window) {
            gaps.append(TimeRange(from: end, to: seen.start))
            end = seen.end
        }
        gaps.append(TimeRange(from: end, to: window.end))
        return gaps.filter { !$0.isEmpty }
    }

    /// Returns the share of the observed time that was not downtime. Nil if nothing was observed.
    package func availability(in window: TimeRange) -> Double? {
        let observed = observed(in: window).duration
        guard observed > .zero else { return nil }
        return (observed - down(in: window).duration) / observed
    }

    /// False if the workload had zero desired pods in every observation of the period `window`. The workload was then
    /// deleted or scaled to zero. True otherwise, also if the period has no observations.
    package func isWanted(in window: TimeRange) -> Bool {
        let seen = spans(in: window).filter(\.step.observed)
        return seen.isEmpty || seen.contains { $0.step.wanted > 0 }
    }

    private func intervals(in window: TimeRange, where holds: (DataPoint) -> Bool) -> [TimeRange] {
        spans(in: window).compactMap { holds($0.step) ? $0.interval : nil }.union
    }

    /// Returns the timeline entry that is valid at `instant`. Nil before the first entry.
    package func step(at instant: Instant) -> DataPoint? {
        let next = indexOfStep(after: instant)
        return next > 0 ? steps[next - 1] : nil
    }

    /// Returns the index of the first timeline entry after `instant`. If there is none, returns the number of entries.
    package func indexOfStep(after instant: Instant) -> Int {
        var low = 0
        var high = steps.count
        while low < high {
            let middle = (low + high) / 2
            if steps[middle].at <= instant { low = middle + 1 } else { high = middle }
        }
        return low
    }

    /// Returns the timeline entries that are valid in the period `window`. Each entry comes with its time range,
    /// clipped to `window`.
    func spans(in window: TimeRange) -> [(step: DataPoint, interval: TimeRange)] {
        steps.indices.compactMap { index in
            let end = index + 1 < steps.count ? steps[index + 1].at : window.end
            let whole = TimeRange(from: steps[index].at, to: max(end, steps[index].at))
            return whole.intersection(window).map { (steps[index], $0) }
        }
    }
}
