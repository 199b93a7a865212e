import ClusterModel

/// The periods in which the watch on the cluster was down. They do not count towards timeouts that depend on the state
/// of the cluster.
struct WatchDisconnectionPeriods: Sendable {
    private var past: [(start: Instant, end: Instant)] = []
    private var began: Instant?

    /// The number of watch outages to remember. Older outages ended before any current timeout began.
    private static let maxCount = 100

    mutating func begin(at now: Instant) { began = began ?? now }

    /// Records that the watch on the cluster works again.
    ///
    /// - Returns: how long the watch was down; zero if it was not down.
    mutating func end(at now: Instant) -> Duration {
        guard let start = began else { return .zero }
        began = nil
        past = Array((past + [(start: start, end: now)]).suffix(Self.maxCount))
        return now.since(start)
    }

    /// Returns when a timeout of `limit` that began at `start` expires. The timeout is extended by the periods in which
    /// the watch was down.
    func deadline(for limit: Duration, since start: Instant) -> Instant {
        past.reduce(start + limit) { end, gap in
            gap.end > start && gap.start <= end ? end + gap.end.since(max(gap.start, start)) : end
        }
    }
}
