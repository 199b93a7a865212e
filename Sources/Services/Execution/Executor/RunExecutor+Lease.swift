import BackendAPI
import ClusterModel
import Rollout
import Support

/// What a run knows about Evenkeel's Lease, its lock on the cluster.
struct RunLease {
    enum State {
        case held, releasing, released
    }

    fileprivate(set) var state = State.held
    /// When the API last confirmed that this run holds the Lease.
    var confirmedAt = Instant(milliseconds: 0)
    /// How often the Lease was renewed only after its duration had passed, for example because this computer slept.
    fileprivate(set) var lateRenewals = 0
    /// A number that grows with each new Lease holder, so that nodes can reject an earlier holder's scripts. Nil if the
    /// orchestrator provides none.
    var fencingToken: Int64?
    fileprivate let renewal = SharedRequest()
}

/// The one owner of the run's Lease.
extension RunExecutor {
    func takeLease() async throws {
        // Wait a little longer than the Lease duration, because the Lease of a crashed Evenkeel process becomes free
        // only when it expires.
        let end = time.now + setup.leaseDuration + .seconds(5)
        while true {
            let outcome = try await control.acquireLease(holder: setup.holder, duration: setup.leaseDuration)
            guard case .heldBy(let holder, let renewed) = outcome else { return await readFencingToken() }
            guard setup.takesOver, time.now < end else {
                throw FatalRunError.leaseHeld(by: holder, renewed: renewed)
            }
            try await time.sleep(until: time.now + .seconds(2))
        }
    }

    /// Reads the fencing token: the time when this process acquired the Lease. Nodes use it to reject scripts from
    /// earlier Lease holders.
    private func readFencingToken() async {
        lease.confirmedAt = time.now
        lease.fencingToken = await tryOrLog { try await control.leaseAcquireTime() }?.milliseconds
    }

    /// True if the run holds Evenkeel's Lease (its lock on the cluster), or needs none now.
    ///
    /// A run releases the Lease while it waits for a maintenance window, so that other runs can work. This method then
    /// tries to take it back.
    func hasLease() async throws -> Bool {
        switch lease.state {
        case .held: return true
        case .releasing: return false
        case .released:
            if WindowWaits.isIdle(at: time.now, for: .zero, in: stateMachine.run) { return true }
            if stateMachine.run.stopReason != nil {
                // Stop saving the run's state in the cluster. The state is needed only to finish interrupted work. This
                // run is stopping with no such work left.
                stateWriter = nil
                return true
            }
        }
        let outcome = try await control.acquireLease(holder: setup.holder, duration: setup.leaseDuration)
        if case .heldBy(let holder, _) = outcome {
            reportWait(.leaseHeld(by: holder))
            return false
        }
        lease.state = .held
        await readFencingToken()
        try await openStore(try await journal.events(of: setup.run.id))
        return true
    }

    /// Renews the Lease three times per Lease duration. Stops the run if another process holds the Lease.
    ///
    /// An unreachable API does not stop the run, because the run confirms its Lease before each write.
    func renewLeaseRepeatedly() async throws {
        var unreachableSince: Instant?
        while true {
            try await time.sleep(until: time.now + setup.leaseDuration / 3)
            if lease.state == .held,
                WindowWaits.isIdle(at: time.now, for: setup.leaseDuration * 4, in: stateMachine.run),
                await tryOrLog({ try await control.returningNodes() })?.isEmpty == true
            {
                lease.state = .releasing
                // Ignore errors: if the Lease cannot be released, it expires by itself.
                await tryOrLog { try await control.releaseLease(holder: setup.holder) }
                lease.state = .released
            }
            if lease.state != .held { continue }
            do {
                try await renewLease()
                unreachableSince = nil
            } catch is CancellationError {
                throw CancellationError()
            } catch ClusterAPIError.unreachable(let reason) {
                let since = unreachableSince ?? time.now
                unreachableSince = since
                if time.now.since(since) > APIServerWaiter.timeout {
                    enqueue(.failed(ClusterAPIError.unreachable(reason)))
                }
            } catch let error as ClusterAPIError {
                stop(because: error)
            } catch {
                enqueue(.failed(error))
            }
        }
    }

    /// Renews the Lease. All callers share one request, because parallel updates of one object conflict.
    ///
    /// - Throws: `FatalRunError.leaseLost` or `ClusterAPIError`.
    func renewLease() async throws {
        try await lease.renewal.perform {
            let requestedAt = time.now
            let outcome = try await control.acquireLease(holder: setup.holder, duration: setup.leaseDuration)
            if case .heldBy(let holder, _) = outcome { throw FatalRunError.leaseLost(to: holder) }
            if time.now.since(lease.confirmedAt) > setup.leaseDuration { lease.lateRenewals += 1 }
            lease.confirmedAt = requestedAt
        }
    }
}
