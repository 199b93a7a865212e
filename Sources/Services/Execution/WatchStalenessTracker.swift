import BackendAPI
import ClusterModel

/// Tracks whether the run's knowledge of the cluster is current.
struct WatchStalenessTracker {
    /// The time of the last response from the API. Nil while the watch is known to be disconnected.
    private var lastResponse: Instant?
    private var isAwaited = false

    mutating func begin(at now: Instant) { lastResponse = now }

    mutating func end() { lastResponse = nil }

    /// Slower responses are ignored as outdated. No API server takes this long, so this computer was probably asleep.
    private static let maxRoundTrip: Duration = .seconds(60)

    /// Records a response from the API.
    ///
    /// - Returns: true if the run was waiting for it, because its view of the cluster was outdated.
    mutating func recordResponse(sentAt: Instant, receivedAt now: Instant) -> Bool {
        guard lastResponse != nil, now.since(sentAt) <= Self.maxRoundTrip else { return false }
        lastResponse = now
        defer { isAwaited = false }
        return isAwaited
    }

    /// True if the last response is so old that the run might have missed changes.
    mutating func isStale(at now: Instant) -> Bool {
        isAwaited = lastResponse.map { now.since($0) > ClusterWatchWithLivenessCheck.watchTimeout } ?? false
        return isAwaited
    }
}
