package import BackendAPI
package import ClusterModel
package import PlanModel
package import Rollout
import Support

/// Continues a run that Evenkeel has started on another computer.
package enum RunTakeover {
    /// Imports the run's state from the cluster into this computer's journal. `approve` sees the plan first, and can
    /// throw to prevent the import.
    ///
    /// - Throws: ``UserError`` if there is no run to take over.
    package static func importRun(
        from store: any RunStateStore,
        into journal: any JournalResumableOnAnotherComputer,
        note: (String) -> Void,
        approve: (Plan, RunStateStoredInCluster) async throws -> Void = { _, _ in }
    ) async throws {
        guard let stored = try await store.loadRunState() else {
            throw UserError("no run is stored in the cluster (\(store.location))")
        }
        let state: RunStateStoredInCluster
        do { state = try RunStateStoredInCluster(text: stored.text) } catch {
            DebugLog.dropped(error)
            throw UserError("cannot read the run state in \(store.location): check whether it was edited by hand")
        }
        if try await state.isLatest(in: journal) {
            throw UserError(
                "\(state.run.id) last ran on this host, so no takeover is needed: continue with `evenkeel resume`"
            )
        }
        note("taking over \(state.run.id), last saved by \(state.user) at \(state.savedAt)")
        try await approve(ParsedPlanWithRawJSON(of: state.run).plan, state)
        try await journal.takeOver(state.run, events: state.replayEvents, from: state.ownershipID, until: state.savedAt)
    }

    /// True if another computer took over the last local run and ended it. In that case, also copies the run's events
    /// from the cluster to the local journal.
    package static func hasEndedElsewhere(
        _ last: LatestLocalRunRecord?,
        from store: any RunStateStore,
        in journal: any JournalResumableOnAnotherComputer,
        note: (String) -> Void
    ) async throws -> Bool {
        guard let last, !last.isOver, let stored = await tryOrLog({ try await store.loadRunState() }),
            let state = tryOrLog({ try RunStateStoredInCluster(text: stored.text) }),
            state.endedRuns.contains(last.record.id)
        else { return false }
        if let term = state.ownershipID, state.run.id == last.record.id {
            try await journal.recordRemoteEnd(state.run, events: state.replayEvents, of: term, until: state.savedAt)
        }
        note("\(last.record.id) was taken over by another host and ended there")
        return true
    }

    /// Returns the user who has continued the run on another computer, or nil.
    ///
    /// - Parameter holder: this computer's holder name in the Lease.
    package static func newHolder(
        in run: String,
        after holder: String,
        lock: ClusterRunLock?,
        stored: StoredRunState?
    ) -> String? {
        if let lock, lock.holder != holder, lock.holder.hasPrefix("\(run) ") {
            return lock.holder.split(separator: " ").dropFirst().first.map(String.init)
        }
        guard let state = stored.flatMap({ stored in tryOrLog { try RunStateStoredInCluster(text: stored.text) } })
        else {
            return nil
        }
        return state.run.id == run && !state.isWritten(by: holder) ? state.user : nil
    }

    /// Throws if an unfinished run from another computer has left nodes cordoned. A new run would overwrite that run's
    /// state in the cluster. That state might be the only record of these nodes.
    package static func requireNoAbandonedRun(in cluster: Cluster, _ backend: any ClusterBackend) async throws {
        // No check is needed if the previous run is still active: its Lease already prevents a new run.
        if let lock = try await backend.lock(), !lock.isExpired { return }
        guard let stored = await tryOrLog({ try await backend.runStateStore?.loadRunState() }) else { return }
        guard let left = tryOrLog({ try RunStateStoredInCluster(text: stored.text) }) else {
            throw FatalRunError.unreadableCopy
        }
        if left.isOver { return }
        let out = cluster.nodes.filter { $0.unschedulable && $0.cordonOwner == left.run.id }.map(\.name)
        if out.isEmpty { return }
        throw UserError(
            "\(left.run.id) (last saved by \(left.user) at \(left.savedAt)) is unfinished and is keeping "
                + "\(out.joined(separator: ", ")) out of service. Before running another plan, resume that run on the "
                + "host that started it, or take it over with `evenkeel resume --from-cluster --state-dir "
                + "EMPTY-DIRECTORY`"
        )
    }

    /// Releases a Lease that a crashed process left behind after its run had ended or halted.
    ///
    /// The caller must hold the journal's lock, so that no other process is executing the run.
    package static func releaseLeftoverLease(
        in journal: any JournalResumableOnAnotherComputer,
        of control: any ClusterMaintenanceAPI,
        holder: String
    ) async throws {
        guard let last = try await journal.lastRun() else { return }
        guard try await journal.events(of: last.id).last?.event.endsProcess == true else { return }
        try await control.releaseLease(holder: "\(last.id) \(holder)")
    }
}
