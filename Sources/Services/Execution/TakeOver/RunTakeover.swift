package import BackendAPI
package import ClusterModel
package import Planning
package import Rollout
import Support

/// Going on with a campaign that another machine has begun.
package enum RunTakeover {
    /// Writes what lies in the cluster into this machine's journal.
    ///
    /// - Parameters:
    ///   - note: told whose campaign it is.
    ///   - approve: gets the plan before anything is written down; what it throws ends the take-over.
    /// - Throws: ``Ports/Objection`` where there is none that this machine could take over.
    package static func fetch(
        from store: any RunStateStore,
        into journal: any TransferableRunJournal,
        note: (String) -> Void,
        approve: (Plan) throws -> Void = { _ in }
    ) async throws {
        guard let stored = try await store.loadRunState() else {
            throw UserError("no run is kept in the cluster (\(store.location))")
        }
        let state: SharedRunState
        do { state = try SharedRunState(text: stored.text) } catch {
            DebugLog.dropped(error)
            throw UserError("\(store.location): cannot be read: was it edited by hand?")
        }
        if try await state.isLatest(in: journal) {
            throw UserError("\(state.run.id): this machine had it last: continue with `evenkeel resume`")
        }
        note("takes over \(state.run.id), which \(state.user) kept last at \(state.savedAt)")
        try approve(LoadedPlan(of: state.run).plan)
        try await journal.takeOver(state.run, events: state.replayEvents, from: state.ownershipID, until: state.savedAt)
    }

    /// Whether another machine took the last run over and has ended it. Its end is written down here too, as far as the
    /// cluster tells it.
    package static func hasEnded(
        _ last: LastRun?,
        from store: any RunStateStore,
        in journal: any TransferableRunJournal,
        note: (String) -> Void
    ) async throws -> Bool {
        guard let last, !last.isOver, let stored = await tryOrLog({ try await store.loadRunState() }),
            let state = tryOrLog({ try SharedRunState(text: stored.text) }), state.endedRuns.contains(last.record.id)
        else { return false }
        if let term = state.ownershipID, state.run.id == last.record.id {
            try await journal.recordRemoteEnd(state.run, events: state.replayEvents, of: term, until: state.savedAt)
        }
        note("\(last.record.id) was taken over by another machine, and has come to its end there")
        return true
    }

    /// Who has gone on with a run on another machine; nil where nobody has.
    ///
    /// - Parameters:
    ///   - holder: as which this machine had the cluster.
    ///   - lock: who has the cluster by now.
    ///   - stored: what lies in the cluster by now.
    package static func newHolder(
        in run: String,
        after holder: String,
        lock: ClusterLock?,
        stored: StoredRunState?
    ) -> String? {
        if let lock, lock.holder != holder, lock.holder.hasPrefix("\(run) ") {
            return lock.holder.split(separator: " ").dropFirst().first.map(String.init)
        }
        guard let state = stored.flatMap({ stored in tryOrLog { try SharedRunState(text: stored.text) } }) else {
            return nil
        }
        return state.run.id == run && !state.isWritten(by: holder) ? state.user : nil
    }

    /// A new campaign takes the place of what is kept of the last one, which may be all that knows of nodes that are out.
    ///
    /// - Throws: ``Ports/Objection`` where another machine's campaign has not come to its end and keeps nodes out of service.
    package static func requireNoAbandonedRun(in cluster: Cluster, _ backend: any ClusterBackend) async throws {
        // One that is at work keeps the others out by its lease.
        if let lock = try await backend.lock(), !lock.isExpired { return }
        guard let stored = await tryOrLog({ try await backend.store?.loadRunState() }) else { return }
        guard let left = tryOrLog({ try SharedRunState(text: stored.text) }) else {
            throw ExecutionError.unreadableCopy
        }
        if left.isOver { return }
        let out = cluster.nodes.filter { $0.unschedulable && $0.cordonOwner == left.run.id }.map(\.name)
        if out.isEmpty { return }
        throw UserError(
            "\(left.run.id), which \(left.user) kept last at \(left.savedAt), has not come to its end and keeps "
                + "\(out.joined(separator: ", ")) out of service: resume it where it was started, or take it over with "
                + "`evenkeel resume --from-cluster --state-dir EMPTY-FOLDER`, before another plan begins"
        )
    }

    /// Gives back the lease of a run that came to its end, or to its halt, and died before it could do so itself.
    ///
    /// Only under the record's lock: nobody else can be at work on that run then.
    /// - Parameter holder: this machine with this journal.
    package static func releaseLeftoverLease(
        in journal: any TransferableRunJournal,
        of control: any ClusterMaintenanceAPI,
        holder: String
    ) async throws {
        guard let last = try await journal.lastRun() else { return }
        switch try await journal.events(of: last.id).last?.event {
        case .finished, .halted, .aborted: try await control.releaseLease(holder: "\(last.id) \(holder)")
        default: break
        }
    }
}
