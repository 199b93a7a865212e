extension HealthTimeline {
    /// The part of the window in which the thing may have been there: from when it was seen to be missing for the last time
    /// before it came, until it was seen to have left for good. One that wants no pod is not there.
    ///
    /// - Parameter looks: when anybody looked at the cluster, the earliest first.
    package func presence(in window: Interval, observed: [Interval]) -> Interval {
        let seen = spans(in: window).filter(\.step.observed)
        let wanted = seen.filter { $0.step.wanted > 0 }.map(\.interval)
        let unknown = Interval(from: window.start, to: min(steps.first?.at ?? window.end, window.end))
        let missing =
            observed.compactMap { $0.intersection(unknown) } + seen.filter { $0.step.wanted <= 0 }.map(\.interval)
        guard let first = wanted.first, let last = wanted.last else {
            return missing.isEmpty ? window : Interval(from: window.end, to: window.end)
        }
        return Interval(
            from: missing.last { $0.end <= first.start }?.end ?? window.start,
            to: missing.first { $0.start >= last.end }?.start ?? window.end
        )
    }
}
