import ClusterModel
package import Support

/// Acquires, renews, checks and breaks the Lease for one client. The Lease keeps a second run out of the cluster.
package final class LeaseManager: Sendable {
    package let writeGuard: LeaseWriteGuard
    private let time: any WallClock
    private let expiryTracker = LeaseExpiryTracker()
    /// Concurrent writes share one renewal of the Lease, because parallel renewals would conflict.
    private let renewal = SharedRequest()

    /// - Parameter recheckInterval: how long the client may write before it reads the Lease again. If nil, it reads the
    ///   Lease before each write.
    package init(time: any WallClock, recheckInterval: Duration? = nil) {
        (self.time, writeGuard) = (time, LeaseWriteGuard(recheckInterval: recheckInterval))
    }

    fileprivate func acquire(
        for holder: String,
        _ duration: Duration,
        in store: some LeaseStore
    ) async throws -> LeaseAcquisitionResult {
        if let newHolder = writeGuard.newHolder(after: holder) { return .heldBy(newHolder, renewed: nil) }
        while true {
            if let outcome = try await store.retrying({ try await tryAcquire(for: holder, duration, in: store) }) {
                return outcome
            }
            try await time.sleep(until: time.now + LeaseExpiryTracker.pollInterval)
        }
    }

    /// Makes one attempt to acquire or renew the Lease for `holder`.
    ///
    /// - Returns: nil if another holder has the Lease, but the Lease seems to have expired. The caller must then try
    ///   again.
    private func tryAcquire(
        for holder: String,
        _ duration: Duration,
        in store: some LeaseStore
    ) async throws -> LeaseAcquisitionResult? {
        let sent = time.now
        let (current, stored) = try await store.read()
        let now = store.sharedTime ?? time.now
        let (wasOurs, refusal) = (
            writeGuard.holder == holder, LeaseAcquisitionResult.heldBy(current?.holder ?? "", renewed: current?.renewed)
        )
        if wasOurs, current?.holder != holder {
            // This run has lost the Lease. Do not acquire the Lease again even if it is free now: another run might
            // have changed the cluster in the meantime.
            writeGuard.recordLost(to: current?.holder ?? "")
            return refusal
        }
        switch expiryTracker.verdict(on: current?.lock(at: now), for: holder, at: now, now: time.now) {
        case .free: break
        case .possiblyExpired: return nil
        case .taken: return refusal
        }
        try await store.write(LeaseRecord(takenBy: holder, after: current, for: duration, at: now), over: stored)
        if !wasOurs, let pause = store.recheckDelay {
            try await time.sleep(until: time.now + pause)
            if let other = try await store.read().terms, other.holder != holder {
                return .heldBy(other.holder, renewed: other.renewed)
            }
        }
        writeGuard.recordAcquired(by: holder, for: duration, at: sent)
        return .held
    }

    fileprivate func lock(in store: some LeaseStore) async throws -> ClusterRunLock? {
        try await store.retrying { try await store.read().terms?.lock(at: store.sharedTime ?? time.now) }
    }

    /// Frees the Lease if `holder` holds it.
    ///
    /// - Returns: the actual holder, if the Lease has a different holder. In that case nothing was changed.
    fileprivate func clear(of holder: String, in store: some LeaseStore) async throws -> String? {
        try await store.retrying {
            let (current, stored) = try await store.read()
            guard let current, !current.holder.isEmpty else { return nil }
            if current.holder != holder { return current.holder }
            try await store.clear(stored)
            return nil
        }
    }

    /// Confirms before a write that this run still holds the Lease. A client that never acquired the Lease is not
    /// checked.
    ///
    /// - Throws: `ClusterAPIError` with the name of the new holder, if the Lease is lost.
    package func requireLease(in store: some LeaseStore) async throws {
        let now = time.now
        switch writeGuard.state(at: now) {
        case .confirmed: return
        case .lost(let holder): throw ClusterAPIError.leaseLost(to: holder)
        case .unconfirmed(let holder):
            let current = try await store.read().terms?.holder ?? ""
            if current == holder { return writeGuard.recordConfirmed(at: now) }
            writeGuard.recordLost(to: current)
            throw ClusterAPIError.leaseLost(to: current)
        case .expired(let holder, let duration):
            try await renewal.perform {
                // Skip the renewal if a concurrent task of this process has renewed the Lease in the meantime.
                if case .confirmed = writeGuard.state(at: time.now) { return }
                let outcome = try await acquire(for: holder, duration, in: store)
                if case .heldBy(let other, _) = outcome { throw ClusterAPIError.leaseLost(to: other) }
            }
        }
    }
}

/// A cluster backend that implements only the reading and writing of its Lease. `LeaseManager` provides the logic for
/// acquiring, renewing and checking the Lease.
package protocol LeaseCapableBackend: ClusterBackend {
    var lease: LeaseManager { get }
    var leaseStore: any LeaseStore { get }
}

extension LeaseCapableBackend {
    package func acquireLease(holder: String, duration: Duration) async throws -> LeaseAcquisitionResult {
        try await lease.acquire(for: holder, duration, in: leaseStore)
    }

    package func releaseLease(holder: String) async throws {
        lease.writeGuard.recordReleased(by: holder)
        _ = try await breakLock(of: holder)
    }

    package func lock() async throws -> ClusterRunLock? { try await lease.lock(in: leaseStore) }

    package func breakLock(of holder: String) async throws -> String? {
        try await lease.clear(of: holder, in: leaseStore)
    }

    /// Confirms that this run still holds the cluster's Lease. Must be called before every write to the cluster.
    package func requireLease() async throws { try await lease.requireLease(in: leaseStore) }
}
