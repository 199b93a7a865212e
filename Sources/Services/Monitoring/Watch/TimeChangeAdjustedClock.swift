import ClusterModel
import Support

/// Time by a clock that was set to another time after `base` had read it.
struct TimeChangeAdjustedClock: WallClock {
    let base: any WallClock
    let shift: Duration

    var now: Instant { base.now + shift }

    func sleep(until instant: Instant) async throws {
        try await base.sleep(until: instant + (.zero - shift))
    }
}
