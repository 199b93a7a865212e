package import ClusterModel

/// The content of a cluster's Lease.
package struct LeaseRecord: Hashable, Sendable {
    /// The name of the holder. Empty if the Lease is free.
    package var holder: String
    package var acquired: Instant?
    package var renewed: Instant?
    package var duration: Duration

    package init(holder: String, acquired: Instant?, renewed: Instant?, duration: Duration) {
        (self.holder, self.acquired, self.renewed, self.duration) = (holder, acquired, renewed, duration)
    }

    /// Creates the record that `holder` writes to take or renew the Lease.
    ///
    /// A new holder always gets a later acquire time, even with clock skew. So if two runs both claim the Lease, the
    /// later time wins.
    init(takenBy holder: String, after previous: LeaseRecord?, for duration: Duration, at now: Instant) {
        let later = previous?.acquired.map { max(now, $0 + .milliseconds(1)) } ?? now
        let acquired = previous?.holder == holder ? previous?.acquired ?? now : later
        self.init(holder: holder, acquired: acquired, renewed: now, duration: max(duration, .seconds(1)))
    }

    /// Converts the Lease record to a `ClusterRunLock`. Nil if the Lease is free.
    func lock(at now: Instant) -> ClusterRunLock? {
        if holder.isEmpty { return nil }
        return ClusterRunLock(holder: holder, acquired: acquired, renewed: renewed, duration: duration, at: now)
    }
}

/// Reads and writes the Lease in one orchestrator. ``LeaseManager`` decides who may acquire it.
package protocol LeaseStore: Sendable {
    /// Data that must be passed from a read of the Lease to the next write. An example is a `resourceVersion`.
    associatedtype Stored: Sendable

    /// The current time on a clock that all clients of the Lease share. Nil if there is no such clock.
    var sharedTime: Instant? { get }
    /// How long a new holder waits before it checks that no other client has overwritten the Lease. Nil if the store
    /// rejects conflicting writes.
    var recheckDelay: Duration? { get }

    /// Reads the Lease.
    ///
    /// - Returns: the Lease record, which is nil if no Lease exists, and the data that the next write needs.
    func read() async throws -> (terms: LeaseRecord?, stored: Stored)
    func write(_ terms: LeaseRecord, over stored: Stored) async throws
    /// Frees the Lease, so that it has no holder.
    func clear(_ stored: Stored) async throws
    /// Runs `body`, which reads the Lease and then writes it. Repeats `body` after a conflict or a temporary failure.
    func retrying<Value>(_ body: () async throws -> Value) async throws -> Value
}

extension LeaseStore {
    package var sharedTime: Instant? { nil }
    package var recheckDelay: Duration? { nil }
}
