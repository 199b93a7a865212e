package import ClusterModel
import Foundation

/// A clock that ignores changes of the system time, so that they move no deadline.
///
/// It reads the system time once, then adds monotonic time. It keeps counting while a laptop is suspended.
package struct MonotonicWallClock: WallClock {
    private static let anchor = (wall: Date().timeIntervalSince1970, steady: ContinuousClock.now)

    package init() {}

    package var now: Instant {
        let wall = Instant(milliseconds: Int64((Self.anchor.wall * 1000).rounded()))
        return wall + Self.anchor.steady.duration(to: ContinuousClock.now)
    }

    /// How far the system time has been adjusted since this clock first read it, for example by NTP.
    package static var systemTimeAdjustment: Duration {
        let wall = Instant(milliseconds: Int64((Date().timeIntervalSince1970 * 1000).rounded()))
        return wall.since(MonotonicWallClock().now)
    }

    package func sleep(until instant: Instant) async throws {
        let wait = instant.since(now)
        if wait > .zero { try await ContinuousClock().sleep(for: wait) }
    }
}

/// A clock that reads the system time on every call. A process that runs for months must notice when the system time is
/// changed.
package struct SystemWallClock: WallClock {
    package init() {}

    package var now: Instant { MonotonicWallClock().now + MonotonicWallClock.systemTimeAdjustment }

    /// Computes the time until `instant` once, and sleeps that long. A change of the system time during the sleep has
    /// no effect.
    package func sleep(until instant: Instant) async throws {
        let wait = instant.since(now)
        if wait > .zero { try await ContinuousClock().sleep(for: wait) }
    }
}
