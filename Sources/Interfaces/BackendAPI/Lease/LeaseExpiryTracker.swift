import ClusterModel
import Synchronization

/// Decides whether another holder's Lease has expired.
///
/// The timestamps in the Lease are unreliable because of clock skew. So the time counts from when this process saw the
/// last renewal. Kubernetes does the same (`client-go/tools/leaderelection`).
final class LeaseExpiryTracker: Sendable {
    enum LeaseStatus: Hashable, Sendable {
        /// The Lease has no holder, or its holder is gone.
        case free
        /// The Lease looks expired, but the holder's clock might be wrong. Evenkeel must watch for renewals a little
        /// longer.
        case possiblyExpired
        /// The holder still renews the Lease.
        case taken
    }

    private struct ObservedRenewal {
        var lock: ClusterRunLock
        var since: Instant
        /// True if the holder has renewed the Lease since this process first read the Lease.
        var wasRenewed: Bool
        /// True if the Lease expired so long ago that clock skew cannot explain it. The Lease may then be taken at
        /// once.
        var isLongExpired: Bool
    }

    private let lastRenewal = Mutex<ObservedRenewal?>(nil)

    /// The interval between two reads of a Lease that might have expired.
    static let pollInterval: Duration = .seconds(2)

    init() {}

    /// Decides whether `holder` may acquire the Lease.
    ///
    /// - Parameters:
    ///   - shared: the time on the clock that all clients share.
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
            let seen = ObservedRenewal(lock: lock, since: now, wasRenewed: isAlive, isLongExpired: isLongGone)
            lastRenewal = seen
            return seen
        }
        if seen.isLongExpired || now >= seen.since + duration { return .free }
        return lock.isExpired && !seen.wasRenewed ? .possiblyExpired : .taken
    }
}

extension ClusterRunLock {
    fileprivate func isSameRenewal(as other: ClusterRunLock) -> Bool {
        holder == other.holder && acquired == other.acquired && renewed == other.renewed
    }
}
