import ClusterModel
import Synchronization

/// How long one candidate has seen somebody else's lease without a renewal.
///
/// The clocks of two machines may differ by more than a lease lives, so the times in it do not tell whether its holder is alive.
/// Kubernetes' own leader election (`client-go/tools/leaderelection`) counts from the moment at which the candidate saw the
/// last renewal, and so does this.
final class LeaseExpiryTracker: Sendable {
    enum LeaseStatus: Hashable, Sendable {
        /// Nobody has it, or its holder is gone.
        case free
        /// Its holder seems to be gone: it has to be watched a little longer.
        case possiblyExpired
        /// Its holder renews it.
        case taken
    }

    private struct ObservedRenewal {
        var lock: ClusterLock
        var since: Instant
        /// The holder has renewed it since this candidate looked at it first.
        var isAlive: Bool
        /// It ran out long ago when this candidate looked at it first. No clock is that wrong, and nobody is to wait for the holder
        /// of yesterday.
        var isLongGone: Bool
    }

    private let lastRenewal = Mutex<ObservedRenewal?>(nil)

    /// How often a doubtful lease is looked at.
    static let pollInterval: Duration = .seconds(2)

    init() {}

    /// - Parameters:
    ///   - lock: as it was read just now, judged by `shared`; nil where there is none.
    ///   - shared: the time by the clock that all candidates have in common, as far as there is one.
    ///   - now: the time by this machine's clock.
    func verdict(
        on lock: ClusterLock?,
        for holder: String,
        at shared: Instant,
        now: Instant
    ) -> LeaseStatus {
        guard let lock, !lock.holder.isEmpty, lock.holder != holder, let renewed = lock.renewed,
            let end = lock.expires
        else { return .free }
        let duration = end.since(renewed)
        let seen = lastRenewal.withLock { lastRenewal in
            if let known = lastRenewal, known.lock.isSameRenewal(as: lock) { return known }
            let isAlive = lastRenewal?.lock.holder == lock.holder
            let isLongGone = !isAlive && shared.since(renewed) > duration * 2 + .seconds(60)
            let seen = ObservedRenewal(lock: lock, since: now, isAlive: isAlive, isLongGone: isLongGone)
            lastRenewal = seen
            return seen
        }
        if seen.isLongGone || now >= seen.since + duration { return .free }
        return lock.isExpired && !seen.isAlive ? .possiblyExpired : .taken
    }
}

extension ClusterLock {
    fileprivate func isSameRenewal(as other: ClusterLock) -> Bool {
        holder == other.holder && acquired == other.acquired && renewed == other.renewed
    }
}
