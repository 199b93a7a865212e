package import ClusterModel
import Synchronization

/// What a client knows of the lease that its writes depend on.
///
/// A client that never took a lease writes freely. One that did writes only while the lease is known to be its own.
package final class LeaseFence: Sendable {
    package enum State: Hashable {
        /// Nothing is fenced, or the lease was ours a moment ago.
        case proven
        /// It may be somebody else's by now: the server must be asked.
        case doubtful(holder: String)
        /// It ran out unrenewed: it must be renewed before anything else.
        case expired(holder: String, duration: Duration)
        case lost(to: String)
    }

    private struct HeldLease {
        var holder: String
        var duration: Duration?
        var renewed: Instant
        var proven: Instant
        /// Empty for nobody; nil while it is ours.
        var newHolder: String?
    }

    private let freshness: Duration?
    private let hold = Mutex<HeldLease?>(nil)

    /// - Parameter freshness: how old a proof may be that a write relies on; nil where each write needs its own.
    package init(freshness: Duration? = nil) { self.freshness = freshness }

    /// Who has taken the lease by this client; nil where nobody has, or where it was lost since.
    package var holder: String? { hold.withLock { $0?.newHolder == nil ? $0?.holder : nil } }
    package var isLost: Bool { hold.withLock { $0?.newHolder != nil } }

    /// - Parameters:
    ///   - duration: nil for a lease that never runs out.
    ///   - instant: when the write was sent that took or renewed it.
    package func taken(by holder: String, for duration: Duration?, at instant: Instant) {
        hold.withLock { $0 = HeldLease(holder: holder, duration: duration, renewed: instant, proven: instant) }
    }

    package func released(by holder: String) {
        hold.withLock { if $0?.holder == holder { $0 = nil } }
    }

    /// A look at the lease, begun at `instant`, found it ours.
    func proved(at instant: Instant) {
        hold.withLock { hold in
            if let proven = hold?.proven { hold?.proven = max(proven, instant) }
        }
    }

    /// - Parameter holder: empty for nobody.
    package func lost(to holder: String) {
        hold.withLock { $0?.newHolder = holder }
    }

    /// A watch shows somebody's name on the lease; it may be older news than ours, so it only casts doubt.
    package func saw(_ holder: String) {
        hold.withLock { hold in
            if let own = hold?.holder, own != holder { hold?.proven = .distantPast }
        }
    }

    /// Who took the lease from this holder; nil where nobody did.
    package func newHolder(after holder: String) -> String? {
        hold.withLock { $0?.holder == holder ? $0?.newHolder : nil }
    }

    package func state(at now: Instant) -> State {
        hold.withLock { hold in
            guard let hold else { return .proven }
            if let newHolder = hold.newHolder { return .lost(to: newHolder) }
            if let duration = hold.duration, hold.renewed + duration <= now {
                return .expired(holder: hold.holder, duration: duration)
            }
            guard let freshness, now <= hold.proven + freshness else { return .doubtful(holder: hold.holder) }
            return .proven
        }
    }

    /// What a run says that has lost its lease.
    ///
    /// - Parameter holder: who has it now; empty for nobody.
    package static func loss(to holder: String) -> String {
        let cause = holder.isEmpty ? "its lock was broken" : "the cluster was taken over by \(holder)"
        return "\(cause): this run stopped at once and changed nothing more"
    }
}

extension ClusterAPIError {
    /// The answer to a write of a run that has lost its lease.
    package static func fenced(by holder: String) -> ClusterAPIError { .refused(LeaseFence.loss(to: holder)) }
}

extension Instant {
    fileprivate static let distantPast = Instant(milliseconds: 0)
}
