import BackendAPI
import ClusterModel

/// Whether what the run knows of the cluster is of this moment.
struct WatchFreshness {
    /// When the cluster answered last; nil while the run knows that it sees nothing.
    private var lastResponse: Instant?
    private var isAwaited = false

    mutating func begin(at now: Instant) { lastResponse = now }

    mutating func end() { lastResponse = nil }

    /// An answer that is older has slept with this machine, and vouches for nothing. A slow server is heard all the same.
    private static let maxRoundTrip: Duration = .seconds(60)

    /// - Parameter asked: when the question was put that has its answer at `now`.
    /// - Returns: whether a decision waits for this answer.
    mutating func recordResponse(sentAt: Instant, receivedAt now: Instant) -> Bool {
        guard lastResponse != nil, now.since(sentAt) <= Self.maxRoundTrip else { return false }
        lastResponse = now
        defer { isAwaited = false }
        return isAwaited
    }

    /// Nobody can say yet whether the run has seen all that happened since the last answer.
    mutating func isStale(at now: Instant) -> Bool {
        isAwaited = lastResponse.map { now.since($0) > MonitoredWatch.watchTimeout } ?? false
        return isAwaited
    }
}
