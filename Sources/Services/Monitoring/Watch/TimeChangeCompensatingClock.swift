import ClusterModel
import Support

/// A clock with a fixed offset from `base`. Used after the local computer's clock was changed.
struct TimeChangeCompensatingClock: WallClock {
    let base: any WallClock
    let shift: Duration

    var now: Instant { base.now + shift }

    func sleep(until instant: Instant) async throws {
        try await base.sleep(until: instant + (.zero - shift))
    }
}
