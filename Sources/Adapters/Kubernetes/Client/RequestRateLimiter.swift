import ClusterModel
import Support
import Synchronization

/// The rate limit for requests to an API server.
package struct RequestRateLimit: Hashable, Sendable {
    package var perSecond: Int
    /// The number of requests that may be sent at once after an idle period.
    package var burst: Int

    package static let standard = RequestRateLimit(perSecond: 50, burst: 100)

    package init(perSecond: Int, burst: Int) {
        self.perSecond = perSecond
        self.burst = burst
    }
}

/// A token bucket that limits the request rate, and serves requests in order.
///
/// Uncordons and requests for Evenkeel's Lease also use a token, but never wait for one. Waiting would keep a node out of
/// service, or cost the run its Lease.
final class RequestRateLimiter: Sendable {
    private struct TokenBucket {
        /// The available tokens. A negative value is the number of waiting requests.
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
            // If the clock is set back, no tokens are added or removed.
            let passed = max(.zero, now.since(bucket.updatedAt))
            let gained = Double(passed.components.seconds) + Double(passed.components.attoseconds) / 1e18
            bucket.tokens = min(Double(rate.burst), bucket.tokens + gained * Double(rate.perSecond)) - 1
            bucket.updatedAt = now
            return -bucket.tokens
        }
        if missing > 0, !isUrgent { try await time.sleep(until: now + .seconds(missing / Double(rate.perSecond))) }
    }
}
