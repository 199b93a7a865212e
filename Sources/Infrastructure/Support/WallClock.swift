package import ClusterModel

/// Provides the current time, and sleeps until a given time.
package protocol WallClock: Sendable {
    var now: Instant { get }
    func sleep(until instant: Instant) async throws
}
