package import ClusterModel
import Synchronization

/// Blocks this client's writes to the cluster after it has lost the Lease. A client that never acquired the Lease may
/// always write.
package final class LeaseWriteGuard: Sendable {
    package enum LeaseOwnershipStatus: Hashable {
        /// Writes are allowed. Either this client has just confirmed that it holds the Lease, or it does not use the
        /// Lease at all.
        case confirmed
        /// Another run might have taken the Lease by now. The client must read the Lease again before it writes.
        case unconfirmed(holder: String)
        /// The Lease has expired, and must be renewed before any write.
        case expired(holder: String, duration: Duration)
        case lost(to: String)
    }

    private struct HeldLease {
        var holder: String
        var duration: Duration?
        var renewed: Instant
        var confirmedAt: Instant
        /// The holder that took the Lease from this client. An empty string if the Lease was freed by force. Nil while
        /// this client still holds the Lease.
        var newHolder: String?
    }

    private let recheckInterval: Duration?
    private let heldLease = Mutex<HeldLease?>(nil)

    /// - Parameter recheckInterval: how long the client may write before it reads the Lease again. If nil, it reads the
    ///   Lease before each write.
    package init(recheckInterval: Duration? = nil) { self.recheckInterval = recheckInterval }

    /// The holder name under which this client holds the Lease. Nil if the client never acquired it, or has lost it.
    package var holder: String? { heldLease.withLock { $0?.newHolder == nil ? $0?.holder : nil } }
    package var isLost: Bool { heldLease.withLock { $0?.newHolder != nil } }

    /// Records that this client has acquired or renewed the Lease under the name `holder`.
    ///
    /// - Parameters:
    ///   - duration: how long the Lease is valid; nil for a Lease that never expires.
    ///   - instant: when the request that acquired or renewed the Lease was sent.
    package func recordAcquired(by holder: String, for duration: Duration?, at instant: Instant) {
        heldLease.withLock {
            $0 = HeldLease(holder: holder, duration: duration, renewed: instant, confirmedAt: instant)
        }
    }

    package func recordReleased(by holder: String) {
        heldLease.withLock { if $0?.holder == holder { $0 = nil } }
    }

    /// Records that this client has read the Lease and is still the holder. `instant` is the time when the read
    /// started.
    func recordConfirmed(at instant: Instant) {
        heldLease.withLock { hold in
            if let proven = hold?.confirmedAt { hold?.confirmedAt = max(proven, instant) }
        }
    }

    /// Records that this client has lost the Lease.
    ///
    /// - Parameter holder: the new holder; empty if the Lease is free now.
    package func recordLost(to holder: String) {
        heldLease.withLock { $0?.newHolder = holder }
    }

    /// Records the Lease holder from a watch event. The event might be outdated, so a different holder only triggers a
    /// new read of the Lease.
    package func recordWatchedHolder(_ holder: String) {
        heldLease.withLock { hold in
            if let own = hold?.holder, own != holder { hold?.confirmedAt = .distantPast }
        }
    }

    /// Returns the name of the client that has taken the Lease away from `holder`. Nil if `holder` has not lost the
    /// Lease.
    package func newHolder(after holder: String) -> String? {
        heldLease.withLock { $0?.holder == holder ? $0?.newHolder : nil }
    }

    package func state(at now: Instant) -> LeaseOwnershipStatus {
        heldLease.withLock { hold in
            guard let hold else { return .confirmed }
            if let newHolder = hold.newHolder { return .lost(to: newHolder) }
            if let duration = hold.duration, hold.renewed + duration <= now {
                return .expired(holder: hold.holder, duration: duration)
            }
            guard let recheckInterval, now <= hold.confirmedAt + recheckInterval else {
                return .unconfirmed(holder: hold.holder)
            }
            return .confirmed
        }
    }

    /// Returns the error message for a run that has lost its Lease.
    ///
    /// - Parameter holder: the new holder; empty if the Lease is free now.
    package static func lossMessage(to holder: String) -> String {
        let cause =
            holder.isEmpty ? "the cluster lock was forcibly released" : "the cluster lock was taken over by \(holder)"
        return "\(cause), so this run stopped immediately and made no further changes"
    }
}

extension ClusterAPIError {
    /// The error for a run that tries to change the cluster after it has lost its Lease.
    package static func leaseLost(to holder: String) -> ClusterAPIError {
        .refused(LeaseWriteGuard.lossMessage(to: holder))
    }
}

extension Instant {
    fileprivate static let distantPast = Instant(milliseconds: 0)
}
