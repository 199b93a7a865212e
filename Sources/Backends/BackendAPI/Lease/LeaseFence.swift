package import ClusterModel
import Synchronization

/// What a client knows of the lease that its writes depend on.
///
/// A client that never took a lease writes freely. One that did writes only while the lease is known to be its own.
package final class LeaseFence: Sendable {
    package enum State: Hashable {
        /// Nothing is fenced, or the lease was ours a moment ago.
        case confirmed
        /// It may be somebody else's by now: the server must be asked.
        case unconfirmed(holder: String)
        /// It ran out unrenewed: it must be renewed before anything else.
        case expired(holder: String, duration: Duration)
        case lost(to: String)
    }

    private struct HeldLease {
        var holder: String
        var duration: Duration?
        var renewed: Instant
        var confirmedAt: Instant
        /// Empty for nobody; nil while it is ours.
        var newHolder: String?
    }

    private let freshness: Duration?
    private let heldLease = Mutex<HeldLease?>(nil)

    /// - Parameter freshness: how old a proof may be that a write relies on; nil where each write needs its own.
    package init(freshness: Duration? = nil) { self.freshness = freshness }

    /// Who has taken the lease by this client; nil where nobody has, or where it was lost since.
    package var holder: String? { heldLease.withLock { $0?.newHolder == nil ? $0?.holder : nil } }
    package var isLost: Bool { heldLease.withLock { $0?.newHolder != nil } }

    /// - Parameters:
    ///   - duration: nil for a lease that never runs out.
    ///   - instant: when the write was sent that took or renewed it.
    package func recordAcquired(by holder: String, for duration: Duration?, at instant: Instant) {
        heldLease.withLock {
            $0 = HeldLease(holder: holder, duration: duration, renewed: instant, confirmedAt: instant)
        }
    }

    package func recordReleased(by holder: String) {
        heldLease.withLock { if $0?.holder == holder { $0 = nil } }
    }

    /// A look at the lease, begun at `instant`, found it ours.
    func recordConfirmed(at instant: Instant) {
        heldLease.withLock { hold in
            if let proven = hold?.confirmedAt { hold?.confirmedAt = max(proven, instant) }
        }
    }

    /// - Parameter holder: empty for nobody.
    package func recordLost(to holder: String) {
        heldLease.withLock { $0?.newHolder = holder }
    }

    /// A watch shows somebody's name on the lease; it may be older news than ours, so it only casts doubt.
    package func recordWatchedHolder(_ holder: String) {
        heldLease.withLock { hold in
            if let own = hold?.holder, own != holder { hold?.confirmedAt = .distantPast }
        }
    }

    /// Who took the lease from this holder; nil where nobody did.
    package func newHolder(after holder: String) -> String? {
        heldLease.withLock { $0?.holder == holder ? $0?.newHolder : nil }
    }

    package func state(at now: Instant) -> State {
        heldLease.withLock { hold in
            guard let hold else { return .confirmed }
            if let newHolder = hold.newHolder { return .lost(to: newHolder) }
            if let duration = hold.duration, hold.renewed + duration <= now {
                return .expired(holder: hold.holder, duration: duration)
            }
            guard let freshness, now <= hold.confirmedAt + freshness else { return .unconfirmed(holder: hold.holder) }
            return .confirmed
        }
    }

    /// What a run says that has lost its lease.
    ///
    /// - Parameter holder: who has it now; empty for nobody.
    package static func lossMessage(to holder: String) -> String {
        let cause = holder.isEmpty ? "its lock was broken" : "the cluster was taken over by \(holder)"
        return "\(cause): this run stopped at once and changed nothing more"
    }
}

extension ClusterAPIError {
    /// The answer to a write of a run that has lost its lease.
    package static func fenced(by holder: String) -> ClusterAPIError { .refused(LeaseFence.lossMessage(to: holder)) }
}

extension Instant {
    fileprivate static let distantPast = Instant(milliseconds: 0)
}
