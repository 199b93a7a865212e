extension HealthTimeline {
    /// Returns the longest time in `window` that the object might have existed. Its exact creation and deletion times
    /// are unknown.
    ///
    /// A workload with zero replicas counts as absent. `observed` must be sorted by time.
    package func possibleLifetime(in window: TimeRange, observed: [TimeRange]) -> TimeRange {
        let seen = spans(in: window).filter(\.step.observed)
        let wanted = seen.filter { $0.step.wanted > 0 }.map(\.interval)
        let unknown = TimeRange(from: window.start, to: min(dataPoints.first?.at ?? window.end, window.end))
        let missing =
            observed.compactMap { $0.intersection(unknown) } + seen.filter { $0.step.wanted <= 0 }.map(\.interval)
        guard let first = wanted.first, let last = wanted.last else {
            return missing.isEmpty ? window : TimeRange(from: window.end, to: window.end)
        }
        return TimeRange(
            from: missing.last { $0.end <= first.start }?.end ?? window.start,
            to: missing.first { $0.start >= last.end }?.start ?? window.end
        )
    }
}
