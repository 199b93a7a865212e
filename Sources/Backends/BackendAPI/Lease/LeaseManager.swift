import ClusterModel
package import Support

/// Takes, renews, proves and breaks the lease that keeps a second run out of a cluster, for one client.
package final class LeaseManager: Sendable {
    package let fence: LeaseFence
    private let time: any WallClock
    private let expiryTracker = LeaseExpiryTracker()
    private let renewal = LeaseRenewal()

    /// - Parameter freshness: how old a proof may be that a write relies on; nil has the lease read before each write.
    package init(time: any WallClock, freshness: Duration? = nil) {
        (self.time, fence) = (time, LeaseFence(freshness: freshness))
    }

    fileprivate func acquire(
        for holder: String,
        _ duration: Duration,
        in store: some LeaseStore
    ) async throws -> LeaseOutcome {
        if let newHolder = fence.newHolder(after: holder) { return .heldBy(newHolder, renewed: nil) }
        while true {
            if let outcome = try await store.retrying({ try await tryAcquire(for: holder, duration, in: store) }) {
                return outcome
            }
            try await time.sleep(until: time.now + LeaseExpiryTracker.pollInterval)
        }
    }

    /// - Returns: nil where somebody has it who seems to be gone, so that it must be looked at again.
    private func tryAcquire(
        for holder: String,
        _ duration: Duration,
        in store: some LeaseStore
    ) async throws -> LeaseOutcome? {
        let sent = time.now
        let (current, stored) = try await store.read()
        let now = store.sharedTime ?? time.now
        let (wasOurs, refusal) = (
            fence.holder == holder, LeaseOutcome.heldBy(current?.holder ?? "", renewed: current?.renewed)
        )
        if wasOurs, current?.holder != holder {
            // Whoever has it, or had it: what this run knows of the cluster is no longer its own doing alone.
            fence.recordLost(to: current?.holder ?? "")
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
        fence.recordAcquired(by: holder, for: duration, at: sent)
        return .held
    }

    fileprivate func lock(in store: some LeaseStore) async throws -> ClusterLock? {
        try await store.retrying { try await store.read().terms?.lock(at: store.sharedTime ?? time.now) }
    }

    /// - Returns: who has it in place of `holder`, so that nothing was done.
    fileprivate func clear(of holder: String, in store: some LeaseStore) async throws -> String? {
        try await store.retrying {
            let (current, stored) = try await store.read()
            guard let current, !current.holder.isEmpty else { return nil }
            if current.holder != holder { return current.holder }
            try await store.clear(stored)
            return nil
        }
    }

    /// Proves, before a write, that the cluster is still this run's. A client that never took the lease writes freely.
    ///
    /// - Throws: `ControlError` that says who has it.
    package func require(in store: some LeaseStore) async throws {
        let now = time.now
        switch fence.state(at: now) {
        case .confirmed: return
        case .lost(let holder): throw ClusterAPIError.fenced(by: holder)
        case .unconfirmed(let holder):
            let current = try await store.read().terms?.holder ?? ""
            if current == holder { return fence.recordConfirmed(at: now) }
            fence.recordLost(to: current)
            throw ClusterAPIError.fenced(by: current)
        case .expired(let holder, let duration):
            let outcome = try await renewal.once {
                // Somebody may have done it while this one came here.
                if case .confirmed = self.fence.state(at: self.time.now) { return .held }
                return try await self.acquire(for: holder, duration, in: store)
            }
            if case .heldBy(let other, _) = outcome { throw ClusterAPIError.fenced(by: other) }
        }
    }
}

/// However many writes wait for a lease that ran out, it is renewed once: they would only hinder one another.
private actor LeaseRenewal {
    private var running: Task<LeaseOutcome, any Error>?

    func once(_ renew: @escaping @Sendable () async throws -> LeaseOutcome) async throws -> LeaseOutcome {
        if let running { return try await running.value }
        let task = Task { try await renew() }
        running = task
        defer { running = nil }
        return try await task.value
    }
}

/// A backend that keeps its lease in one place, and gets all that is done with a lease from its keeper.
package protocol LeasingBackend: ClusterBackend {
    var lease: LeaseManager { get }
    var leaseStore: any LeaseStore { get }
}

extension LeasingBackend {
    package func acquireLease(holder: String, duration: Duration) async throws -> LeaseOutcome {
        try await lease.acquire(for: holder, duration, in: leaseStore)
    }

    package func releaseLease(holder: String) async throws {
        lease.fence.recordReleased(by: holder)
        _ = try await breakLock(of: holder)
    }

    package func lock() async throws -> ClusterLock? { try await lease.lock(in: leaseStore) }

    package func breakLock(of holder: String) async throws -> String? {
        try await lease.clear(of: holder, in: leaseStore)
    }

    /// Comes before every write; see ``LeaseKeeper/require(in:)``.
    package func requireLease() async throws { try await lease.require(in: leaseStore) }
}
