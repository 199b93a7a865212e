import BackendAPI
import ClusterModel
import Rollout
import Support

/// What goes on beside the loop: following the cluster, and keeping the lease.
extension RunExecutor {
    func follow() async throws {
        do {
            for try await observation in control.observe(asking: ask, time: time) {
                switch observation {
                case .snapshot(let cluster):
                    try await observe(meter.samples(of: cluster, at: time.now))
                    tell(.seen(cluster))
                case .change(let change):
                    try await observe(meter.samples(after: [change], at: time.now))
                    tell(.changed(change))
                case .relisted(let changes):
                    try await observe(meter.samples(after: changes, at: time.now))
                    for change in changes { tell(.changed(change)) }
                case .interrupted(let reason, let since):
                    let since = since ?? time.now
                    try await observe(meter.blind(at: since))
                    tell(.blind(reason: reason, since: since))
                case .answered(let asked):
                    if sight.extend(askedAt: asked, answeredAt: time.now) { tell(.answered) }
                }
            }
        } catch is CancellationError {
            throw CancellationError()
        } catch {
            tell(.failed(error))
        }
    }

    private func observe(_ samples: [RunHealthSample]) async throws {
        if !samples.isEmpty { try await journal.observe(samples, run: setup.run.id) }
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
        leaseProven = time.now
        token = await tryOrLog { try await control.leaseTaken() }?.milliseconds
    }

    /// Whether the run may do something in the cluster: it has the lease, or needs none for now.
    ///
    /// A run that waits for its maintenance window has given it back, so that others can work meanwhile. Whoever has it when
    /// the window opens is waited for.
    func hasLease() async throws -> Bool {
        switch lease {
        case .held: return true
        case .givingBack: return false
        case .givenBack:
            if rollout.rests(at: time.now, for: .zero) { return true }
            if rollout.stopping != nil {
                // Nothing of this run is in the cluster that anybody could take over.
                keeper = nil
                return true
            }
        }
        let outcome = try await control.acquireLease(holder: setup.holder, duration: setup.leaseDuration)
        if case .heldBy(let holder, _) = outcome {
            tellWaiting(.taken(by: holder))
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
    func keepLease() async throws {
        var awaySince: Instant?
        while true {
            try await time.sleep(until: time.now + setup.leaseDuration / 3)
            if lease == .held, rollout.rests(at: time.now, for: setup.leaseDuration * 4),
                await tryOrLog({ try await control.returning() })?.isEmpty == true
            {
                lease = .givingBack
                // One that cannot be released runs out.
                await tryOrLog { try await control.releaseLease(holder: setup.holder) }
                lease = .givenBack
            }
            if lease != .held { continue }
            do {
                let asked = time.now
                let outcome = try await control.acquireLease(holder: setup.holder, duration: setup.leaseDuration)
                if case .heldBy(let holder, _) = outcome { tell(.failed(ExecutionError.leaseLost(to: holder))) }
                (awaySince, leaseProven) = (nil, max(leaseProven, asked))
            } catch is CancellationError {
                throw CancellationError()
            } catch ClusterAPIError.unreachable(let reason) {
                let since = awaySince ?? time.now
                awaySince = since
                if time.now.since(since) > APIServerWait.limit { tell(.failed(ClusterAPIError.unreachable(reason))) }
            } catch let error as ClusterAPIError {
                stop(because: error)
            } catch {
                tell(.failed(error))
            }
        }
    }
}
