import BackendAPI
import ClusterModel
import Rollout
import Support

/// What goes on beside the loop: following the cluster, and keeping the lease.
extension RunExecutor {
    func watchCluster() async throws {
        do {
            for try await observation in control.observe(asking: livenessCheck, time: time) {
                switch observation {
                case .snapshot(let cluster):
                    try await recordSamples(healthSampler.samples(of: cluster, at: time.now))
                    enqueue(.snapshot(cluster))
                case .change(let change):
                    try await recordSamples(healthSampler.samples(after: [change], at: time.now))
                    enqueue(.changed(change))
                case .relisted(let changes):
                    try await recordSamples(healthSampler.samples(after: changes, at: time.now))
                    for change in changes { enqueue(.changed(change)) }
                case .interrupted(let reason, let since):
                    let since = since ?? time.now
                    try await recordSamples(healthSampler.beginGap(at: since))
                    enqueue(.watchLost(reason: reason, since: since))
                case .upToDate(let requestedAt):
                    if watchFreshness.recordResponse(sentAt: requestedAt, receivedAt: time.now) { enqueue(.upToDate) }
                }
            }
        } catch is CancellationError {
            throw CancellationError()
        } catch {
            enqueue(.failed(error))
        }
    }

    private func recordSamples(_ samples: [RunHealthSample]) async throws {
        if !samples.isEmpty { try await journal.recordSamples(samples, run: setup.run.id) }
    }

    func takeLease() async throws {
        // A machine that is gone holds the lease until it runs out.
        let end = time.now + setup.leaseDuration + .seconds(5)
        while true {
            let outcome = try await control.acquireLease(holder: setup.holder, duration: setup.leaseDuration)
            guard case .heldBy(let holder, let renewed) = outcome else { return await readToken() }
            guard setup.takesOver, time.now < end else {
                throw ExecutionError.leaseHeld(by: holder, renewed: renewed)
            }
            try await time.sleep(until: time.now + .seconds(2))
        }
    }

    /// Without a token, machines cannot tell this run from one that it has taken over.
    private func readToken() async {
        leaseConfirmedAt = time.now
        token = await tryOrLog { try await control.leaseAcquireTime() }?.milliseconds
    }

    /// Whether the run may do something in the cluster: it has the lease, or needs none for now.
    ///
    /// A run that waits for its maintenance window has given it back, so that others can work meanwhile. Whoever has it when
    /// the window opens is waited for.
    func hasLease() async throws -> Bool {
        switch lease {
        case .held: return true
        case .releasing: return false
        case .released:
            if stateMachine.isIdle(at: time.now, for: .zero) { return true }
            if stateMachine.stopReason != nil {
                // Nothing of this run is in the cluster that anybody could take over.
                stateWriter = nil
                return true
            }
        }
        let outcome = try await control.acquireLease(holder: setup.holder, duration: setup.leaseDuration)
        if case .heldBy(let holder, _) = outcome {
            reportWait(.leaseHeld(by: holder))
            return false
        }
        lease = .held
        await readToken()
        try await openStore(try await journal.events(of: setup.run.id))
        return true
    }

    /// Renews at a third of the lease's life; a run that finds another holder stops at once.
    ///
    /// While nobody answers the run goes on: without the lease it writes nothing, and it finds out whose that is before it
    /// does.
    func renewLeaseRepeatedly() async throws {
        var unreachableSince: Instant?
        while true {
            try await time.sleep(until: time.now + setup.leaseDuration / 3)
            if lease == .held, stateMachine.isIdle(at: time.now, for: setup.leaseDuration * 4),
                await tryOrLog({ try await control.returningNodes() })?.isEmpty == true
            {
                lease = .releasing
                // One that cannot be released runs out.
                await tryOrLog { try await control.releaseLease(holder: setup.holder) }
                lease = .released
            }
            if lease != .held { continue }
            do {
                let requestedAt = time.now
                let outcome = try await control.acquireLease(holder: setup.holder, duration: setup.leaseDuration)
                if case .heldBy(let holder, _) = outcome { enqueue(.failed(ExecutionError.leaseLost(to: holder))) }
                (unreachableSince, leaseConfirmedAt) = (nil, max(leaseConfirmedAt, requestedAt))
            } catch is CancellationError {
                throw CancellationError()
            } catch ClusterAPIError.unreachable(let reason) {
                let since = unreachableSince ?? time.now
                unreachableSince = since
                if time.now.since(since) > APIServerWait.timeout {
                    enqueue(.failed(ClusterAPIError.unreachable(reason)))
                }
            } catch let error as ClusterAPIError {
                stop(because: error)
            } catch {
                enqueue(.failed(error))
            }
        }
    }
}
