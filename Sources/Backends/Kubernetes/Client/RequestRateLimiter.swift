import ClusterModel
import Support
import Synchronization

/// How fast a client may ask an API server.
package struct RequestRateLimit: Hashable, Sendable {
    package var perSecond: Int
    /// How many requests may go at once after a pause.
    package var burst: Int

    package static let standard = RequestRateLimit(perSecond: 50, burst: 100)

    package init(perSecond: Int, burst: Int) {
        self.perSecond = perSecond
        self.burst = burst
    }
}

/// Lets requests go at a steady rate, those of a burst at once.
///
/// Each takes its turn when it asks, so that none overtakes another; the lease's are counted, but never wait: a run that
/// cannot renew it in time loses the cluster.
final class RequestRateLimiter: Sendable {
    private struct TokenBucket {
        /// Below zero as many as wait.
        var tokens: Double
        var updatedAt: Instant
    }

    private let rate: RequestRateLimit
    private let time: any WallClock
    private let bucket: Mutex<TokenBucket>

    init(_ rate: RequestRateLimit, time: any WallClock) {
        self.rate = rate
        self.time = time
        bucket = Mutex(TokenBucket(tokens: Double(rate.burst), updatedAt: time.now))
    }

    func waitForToken(isUrgent: Bool) async throws {
        let now = time.now
        let missing = bucket.withLock { bucket in
            // A clock that is set back brings nothing, and takes nothing away.
            let passed = max(.zero, now.since(bucket.updatedAt))
            let gained = Double(passed.components.seconds) + Double(passed.components.attoseconds) / 1e18
            bucket.tokens = min(Double(rate.burst), bucket.tokens + gained * Double(rate.perSecond)) - 1
            bucket.updatedAt = now
            return -bucket.tokens
        }
        if missing > 0, !isUrgent { try await time.sleep(until: now + .seconds(missing / Double(rate.perSecond))) }
    }
}
