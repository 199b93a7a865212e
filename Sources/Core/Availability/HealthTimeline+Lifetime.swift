extension HealthTimeline {
    /// Returns the part of the period `window` in which the object, such as a workload, may have existed. A workload
    /// that is scaled to zero counts as not existing.
    ///
    /// The exact times of creation and deletion are unknown, so the result is as long as possible. It starts when the
    /// object was last seen absent before its creation. It ends when the object was first seen absent after its final
    /// deletion.
    ///
    /// - Parameter observed: the periods in which the cluster was observed, the earliest first.
    package func presence(in window: TimeRange, observed: [TimeRange]) -> TimeRange {
        let seen = spans(in: window).filter(\.step.observed)
        let wanted = seen.filter { $0.step.wanted > 0 }.map(\.interval)
        let unknown = TimeRange(from: window.start, to: min(steps.first?.at ?? window.end, window.end))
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
