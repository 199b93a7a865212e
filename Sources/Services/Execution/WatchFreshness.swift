import BackendAPI
import ClusterModel

/// Whether what the run knows of the cluster is of this moment.
struct WatchFreshness {
    /// When the cluster answered last; nil while the run knows that it sees nothing.
    private var answered: Instant?
    private var isAwaited = false

    mutating func begin(at now: Instant) { answered = now }

    mutating func end() { answered = nil }

    /// An answer that is older has slept with this machine, and vouches for nothing. A slow server is heard all the same.
    private static let oldest: Duration = .seconds(60)

    /// - Parameter asked: when the question was put that has its answer at `now`.
    /// - Returns: whether a decision waits for this answer.
    mutating func extend(askedAt asked: Instant, answeredAt now: Instant) -> Bool {
        guard answered != nil, now.since(asked) <= Self.oldest else { return false }
        answered = now
        defer { isAwaited = false }
        return isAwaited
    }

    /// Nobody can say yet whether the run has seen all that happened since the last answer.
    mutating func isDoubtful(at now: Instant) -> Bool {
        isAwaited = answered.map { now.since($0) > MonitoredWatch.patience } ?? false
        return isAwaited
    }
}
