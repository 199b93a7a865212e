package import ClusterModel
import Foundation

/// The machine's own clock, read once and then counted on: it goes on through a suspended laptop, and a wall clock that
/// somebody sets meanwhile moves no deadline.
package struct MonotonicWallClock: WallClock {
    private static let anchor = (wall: Date().timeIntervalSince1970, steady: ContinuousClock.now)

    package init() {}

    package var now: Instant {
        let wall = Instant(milliseconds: Int64((Self.anchor.wall * 1000).rounded()))
        return wall + Self.anchor.steady.duration(to: ContinuousClock.now)
    }

    /// How far the machine's clock has been moved since it was read.
    package static var shift: Duration {
        let wall = Instant(milliseconds: Int64((Date().timeIntervalSince1970 * 1000).rounded()))
        return wall.since(MonotonicWallClock().now)
    }

    package func sleep(until instant: Instant) async throws {
        let wait = instant.since(now)
        if wait > .zero { try await ContinuousClock().sleep(for: wait) }
    }
}

/// The machine's own clock, read anew each time. A service that lives for months must notice when it is set.
package struct SystemWallClock: WallClock {
    package init() {}

    package var now: Instant { MonotonicWallClock().now + MonotonicWallClock.shift }

    /// Sleeps for the time that is left now, whatever happens to the clock meanwhile.
    package func sleep(until instant: Instant) async throws {
        let wait = instant.since(now)
        if wait > .zero { try await ContinuousClock().sleep(for: wait) }
    }
}
