import ClusterModel
import Synchronization

/// Decides whether the Lease of another holder has expired, by measuring how long the Lease has not been renewed.
///
/// The clocks of two computers may differ by more than the Lease duration, so the timestamps in the Lease are not
/// reliable. Instead, this class counts from the moment when this process saw the last renewal. Kubernetes' leader
/// election does the same (`client-go/tools/leaderelection`).
final class LeaseExpiryTracker: Sendable {
    enum LeaseStatus: Hashable, Sendable {
        /// The Lease has no holder, or its holder is gone.
        case free
        /// According to its timestamps, the Lease has expired. But the timestamps come from the holder's clock, which
        /// may be wrong. So Evenkeel must watch the Lease a little longer, to see whether the holder still renews it.
        case possiblyExpired
        /// The holder still renews the Lease.
        case taken
    }

    private struct ObservedRenewal {
        var lock: ClusterRunLock
        var since: Instant
        /// True if the holder has renewed the Lease since this process first read the Lease.
        var isAlive: Bool
        /// True if the Lease had expired long before this process first read it. The expiry is too old to be an effect
        /// of clock skew. So this process may take the Lease at once, and need not watch for renewals first.
        var isLongGone: Bool
    }

    private let lastRenewal = Mutex<ObservedRenewal?>(nil)

    /// The interval between two reads of a Lease that may have expired.
    static let pollInterval: Duration = .seconds(2)

    init() {}

    /// Decides whether `holder` may acquire the Lease.
    ///
    /// - Parameters:
    ///   - lock: the Lease that was just read, or nil if there is none. Its `isExpired` is based on the parameter
    ///     `shared`.
    ///   - shared: the current time on a clock that all clients of the Lease share. Nil if there is no such clock.
    ///   - now: the time on the local clock.
    func verdict(
        on lock: ClusterRunLock?,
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

extension ClusterRunLock {
    fileprivate func isSameRenewal(as other: ClusterRunLock) -> Bool {
        holder == other.holder && acquired == other.acquired && renewed == other.renewed
    }
}
