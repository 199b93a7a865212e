package import ClusterModel

/// What a cluster's lease says.
package struct LeaseRecord: Hashable, Sendable {
    /// Empty for nobody.
    package var holder: String
    package var acquired: Instant?
    package var renewed: Instant?
    package var duration: Duration

    package init(holder: String, acquired: Instant?, renewed: Instant?, duration: Duration) {
        (self.holder, self.acquired, self.renewed, self.duration) = (holder, acquired, renewed, duration)
    }

    /// The lease that `holder` writes over `last`.
    ///
    /// A new holder has it since later than the last one, whatever the clock says. So whoever has an earlier time has lost it.
    init(takenBy holder: String, after last: LeaseRecord?, for duration: Duration, at now: Instant) {
        let later = last?.acquired.map { max(now, $0 + .milliseconds(1)) } ?? now
        let acquired = last?.holder == holder ? last?.acquired ?? now : later
        self.init(holder: holder, acquired: acquired, renewed: now, duration: max(duration, .seconds(1)))
    }

    /// Nil where nobody has it.
    func lock(at now: Instant) -> ClusterLock? {
        if holder.isEmpty { return nil }
        return ClusterLock(holder: holder, acquired: acquired, renewed: renewed, duration: duration, at: now)
    }
}

/// Where an orchestrator keeps its lease. Who may take it is for ``LeaseKeeper`` to say.
package protocol LeaseStore: Sendable {
    /// What a write needs to know of the last read, such as a version.
    associatedtype Stored: Sendable

    /// The time by a clock that all candidates have in common; nil where there is none.
    var sharedTime: Instant? { get }
    /// Where the last write wins: how long a new holder waits before it looks whether it is still the one. Nil where a write
    /// fails if somebody else has written since the read.
    var recheckDelay: Duration? { get }

    /// - Returns: no terms where there is no lease.
    func read() async throws -> (terms: LeaseRecord?, stored: Stored)
    func write(_ terms: LeaseRecord, over stored: Stored) async throws
    /// Leaves the lease to nobody.
    func clear(_ stored: Stored) async throws
    /// Runs a read and its write again after a conflict, or after a failure that may pass.
    func retrying<Value>(_ body: () async throws -> Value) async throws -> Value
}

extension LeaseStore {
    package var sharedTime: Instant? { nil }
    package var recheckDelay: Duration? { nil }
}
