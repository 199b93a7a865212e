import ClusterModel

/// Times in which the cluster could not be seen. They count towards no deadline that is judged by what it shows.
struct WatchGaps: Sendable {
    private var past: [(start: Instant, end: Instant)] = []
    private var began: Instant?

    /// Only the latest matter: whatever waits now has begun a short time ago.
    private static let maxCount = 100

    mutating func begin(at now: Instant) { began = began ?? now }

    /// - Returns: how long the gap was; zero where there was none.
    mutating func end(at now: Instant) -> Duration {
        guard let start = began else { return .zero }
        began = nil
        past = Array((past + [(start: start, end: now)]).suffix(Self.maxCount))
        return now.since(start)
    }

    /// When the limit is over for what has waited since `start`.
    func deadline(for limit: Duration, since start: Instant) -> Instant {
        past.reduce(start + limit) { end, gap in
            gap.end > start && gap.start <= end ? end + gap.end.since(max(gap.start, start)) : end
        }
    }
}
