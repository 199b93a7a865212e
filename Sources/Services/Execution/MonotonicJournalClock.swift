import ClusterModel
import Support

/// A clock that never returns a time before the last journal entry, even if the system time was set back.
struct MonotonicJournalClock: WallClock {
    private let base: any WallClock
    /// How far this clock is ahead of the system time.
    let ahead: Duration

    init(_ base: any WallClock, notBefore last: Instant?) {
        self.base = base
        ahead = max(.zero, last.map { $0.since(base.now) } ?? .zero)
    }

    var now: Instant { base.now + ahead }

    func sleep(until instant: Instant) async throws {
        try await base.sleep(until: Instant(milliseconds: instant.milliseconds - ahead.milliseconds))
    }
}
