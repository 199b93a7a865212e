import ClusterModel
import Synchronization

/// Notices a slow API server by its answers to writes. Reads say little, because its cache answers them.
final class WriteLatencyTracker: Sendable {
    /// Kubernetes aims to answer 99 % of writes within 1 s (sig-scalability, API call latency SLOs).
    private static let threshold = Duration.seconds(2)
    private static let sampleCount = 5
    private static let maxAge = Duration.seconds(90)

    private let samples = Mutex<[(at: Instant, latency: Duration)]>([])

    func record(_ latency: Duration, at now: Instant) {
        samples.withLock { $0 = $0.suffix(Self.sampleCount - 1) + [(now, latency)] }
    }

    /// True if most of the last writes were slow.
    func isSlow(at now: Instant) -> Bool {
        let slow = samples.withLock { $0.count { $0.latency >= Self.threshold && now.since($0.at) <= Self.maxAge } }
        return slow > Self.sampleCount / 2
    }
}
