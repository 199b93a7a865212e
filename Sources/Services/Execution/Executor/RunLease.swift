import BackendAPI
import ClusterModel
import Rollout
import Support

/// The one owner of the run's Lease, its lock on the cluster.
actor RunLease: RunPart {
    unowned let executor: RunExecutor
    private let copy: RunCopy
    private let progress: RunProgressReporter
    private var state = State.held
    /// When the API last confirmed that this run holds the Lease.
    private var confirmedAt = Instant(milliseconds: 0)
    private let renewal = SharedRequest()
    /// How often the Lease was renewed only after its duration had passed, for example because this computer slept.
    private(set) var lateRenewals = 0
    /// A number that grows with each new Lease holder, so that nodes can reject an earlier holder's scripts. Nil if the
    /// orchestrator provides none.
    private(set) var fencingToken: Int64?

    init(_ executor: RunExecutor, copy: RunCopy, progress: RunProgressReporter) {
        self.executor = executor
        self.copy = copy
        self.progress = progress
    }

    private enum State { case held, releasing, released }

    /// An older confirmation is renewed before a script starts.
    private static let maxConfirmationAge: Duration = .seconds(5)

    var isHeld: Bool { state == .held }
    var needsConfirmation: Bool { time.now.since(confirmedAt) > Self.maxConfirmationAge }
    /// A slow renewal counts, if it leaves a third of the Lease's duration for the start of a script.
    var hasTimeForScript: Bool { time.now.since(confirmedAt) <= setup.leaseDuration * 2 / 3 }

    func forgetConfirmation() { confirmedAt = Instant(milliseconds: 0) }

    /// Takes the present time as the fencing token. Returns false if the token is that recent already.
    func raiseFencingToken() -> Bool {
        guard time.now.milliseconds - (fencingToken ?? 0) > 1000 else { return false }
        fencingToken = time.now.milliseconds
        return true
    }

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
        confirmedAt = time.now
        fencingToken = await tryOrLog { try await control.leaseAcquireTime() }?.milliseconds
    }

    /// True if the run holds Evenkeel's Lease (its lock on the cluster), or needs none now.
    ///
    /// A run releases the Lease while it waits for a maintenance window, so that other runs can work. This method then
    /// tries to take it back.
    func hasLease() async throws -> Bool {
        switch state {
        case .held: return true
        case .releasing: return false
        case .released:
            if WindowWaits.isIdle(at: time.now, for: .zero, in: run) { return true }
            if run.stopReason != nil {
                // Stop saving the run's state in the cluster. The state is needed only to finish interrupted work. This
                // run is stopping with no such work left.
                await copy.close()
                return true
            }
        }
        let outcome = try await control.acquireLease(holder: setup.holder, duration: setup.leaseDuration)
        if case .heldBy(let holder, _) = outcome {
            await progress.reportWait(.leaseHeld(by: holder))
            return false
        }
        state = .held
        await readFencingToken()
        try await copy.open(after: try await journal.events(of: setup.run.id))
        return true
    }

    /// Renews the Lease three times per Lease duration. Stops the run if another process holds the Lease.
    ///
    /// An unreachable API does not stop the run, because the run confirms its Lease before each write.
    func renewLeaseRepeatedly() async throws {
        var unreachableSince: Instant?
        while true {
            try await time.sleep(until: time.now + setup.leaseDuration / 3)
            if state == .held,
                WindowWaits.isIdle(at: time.now, for: setup.leaseDuration * 4, in: run),
                await tryOrLog({ try await control.returningNodes() })?.isEmpty == true
            {
                state = .releasing
                // Ignore errors: if the Lease cannot be released, it expires by itself.
                await tryOrLog { try await control.releaseLease(holder: setup.holder) }
                state = .released
            }
            if state != .held { continue }
            do {
                try await renewLease()
                unreachableSince = nil
            } catch is CancellationError {
                throw CancellationError()
            } catch ClusterAPIError.unreachable(let reason) {
                let since = unreachableSince ?? time.now
                unreachableSince = since
                if time.now.since(since) > APIServerWaiter.timeout {
                    executor.enqueue(.failed(ClusterAPIError.unreachable(reason)))
                }
            } catch let error as ClusterAPIError {
                // Without the Lease, the run must not change the cluster.
                let events = ProcessVerdict.events(afterAPIError: error.description, of: nil, in: run)
                if !events.isEmpty { enqueue(events) }
            } catch {
                executor.enqueue(.failed(error))
            }
        }
    }

    /// Renews the Lease. All callers share one request, because parallel updates of one object conflict.
    ///
    /// - Throws: `FatalRunError.leaseLost` or `ClusterAPIError`.
    func renewLease() async throws {
        try await renewal.perform {
            let requestedAt = time.now
            let outcome = try await control.acquireLease(holder: setup.holder, duration: setup.leaseDuration)
            if case .heldBy(let holder, _) = outcome { throw FatalRunError.leaseLost(to: holder) }
            if time.now.since(confirmedAt) > setup.leaseDuration { lateRenewals += 1 }
            confirmedAt = requestedAt
        }
    }
}
