import BackendAPI
import ClusterModel
import Rollout
import Support

/// Stores a copy of the run's state in the cluster, so that another computer can continue the run.
actor RunCopy: RunPart {
    unowned let executor: RunExecutor
    /// A compact form of the run's events.
    private var checkpoint = RunCheckpoint()
    private var writer: InClusterRunStateWriter?
    private(set) var unsaved = UnsavedRunEvents()
    /// An ID from the local journal that changes with each takeover of the run. If the cluster stores a different ID,
    /// another computer has taken over.
    private var ownershipID: String?
    /// The IDs of earlier runs that have ended, as the cluster's copy has them.
    private var endedRuns: [String] = []

    init(_ executor: RunExecutor) { self.executor = executor }

    private var store: (any RunStateStore)? { executor.ports.store }

    /// Such a run saves some events later, in one write. A rehearsal has no store, and is never large.
    var isOfLargeRun: Bool { store != nil && run.nodes.count >= RunView.nodesOfLargeRun }

    func readOwnership() async throws { ownershipID = try await journal.ownershipID(of: setup.run.id) }

    /// Call this before the run gets the event.
    func add(_ entry: TimestampedRunEvent) {
        if store != nil { checkpoint.add(entry, to: run.recorded) }
    }

    func close() { writer = nil }

    /// Throws if the local journal is older than the copy of the run's state in the cluster. This check comes before
    /// any write to the cluster, even before the Lease is taken.
    ///
    /// - Throws: `FatalRunError.takenOver` if another computer has continued this run, or `.journalTruncated` if this
    ///   journal has lost entries.
    func refuseStaleJournal(_ past: [TimestampedRunEvent]) async throws {
        guard let store, let stored = await tryOrLog({ try await store.loadRunState() }) else { return }
        try await rejectIfStale(stored, past)
    }

    private func rejectIfStale(_ stored: StoredRunState, _ past: [TimestampedRunEvent]) async throws {
        if setup.takesOver { return }
        guard let state = tryOrLog({ try RunStateStoredInCluster(text: stored.text) }) else {
            throw FatalRunError.unreadableCopy
        }
        if state.run.id == setup.run.id, !state.isWritten(by: setup.holder), try await state.isLatest(in: journal) {
            return
        }
        if state.endedRuns.contains(setup.run.id), !state.isWritten(by: setup.holder) {
            throw FatalRunError.takenOver(by: "another host that is no longer running it", at: nil)
        }
        guard state.run.id == setup.run.id else { return }
        guard state.isWritten(by: setup.holder) else {
            throw FatalRunError.takenOver(by: state.user, at: state.savedAt)
        }
        // Each event goes to the local journal first, and then to the cluster. So if the cluster's copy is newer, the
        // journal has lost entries.
        guard past.contains(where: { $0.at >= state.savedAt }) else {
            throw FatalRunError.journalTruncated(keptAt: state.savedAt)
        }
    }

    /// Prepares to save copies of the run's state in the cluster.
    ///
    /// - Throws: `FatalRunError.takenOver` if another computer has continued this run.
    func open(after past: [TimestampedRunEvent]) async throws {
        guard let store else { return }
        do {
            let stored = try await store.loadRunState()
            if let stored { try await rejectIfStale(stored, past) }
            let last = stored.flatMap { stored in tryOrLog { try RunStateStoredInCluster(text: stored.text) } }
            endedRuns = last?.run.id == setup.run.id ? last?.ended ?? [] : last?.endedRuns ?? []
            writer = InClusterRunStateWriter(store, time: time, version: stored?.version)
        } catch let error as ClusterAPIError {
            report(
                .notice(
                    "cannot store the run state in the cluster, so no other host can take over the run: \(error)"
                )
            )
        }
    }

    func saveSharedState(_ event: RunEvent, at instant: Instant) async throws {
        guard event.isNeededForTakeover else { return }
        if isOfLargeRun, unsaved.add(event, at: instant) { return }
        try await save(after: event, at: instant)
    }

    func saveUnsavedEvents() async throws {
        guard unsaved.dueAt != nil, let last = unsaved.last else { return }
        // Only the main loop starts effects, so only it may clear this list: another caller's write may not have ended.
        unsaved = UnsavedRunEvents()
        try await save(after: last.event, at: last.at)
    }

    private func stateToStore(at instant: Instant) -> RunStateStoredInCluster {
        var state = RunStateStoredInCluster(
            run: setup.storedRun,
            holder: setup.holder,
            user: setup.session?.user ?? setup.run.startedBy,
            savedAt: instant
        )
        state.ownershipID = ownershipID
        state.ended = endedRuns.isEmpty ? nil : endedRuns
        return state.withWaves(of: run.recorded, planned: setup.spec.waves).withCheckpoint(checkpoint)
    }

    private func save(after event: RunEvent, at instant: Instant) async throws {
        guard let writer else { return }
        writer.setLatest(stateToStore(at: instant))
        do {
            try await writer.save(after: event)
        } catch ClusterAPIError.unreachable(let reason) {
            // Saving the run's state in the cluster has failed. A warning is enough, because the whole state is saved
            // again after a later event.
            report(
                .notice(
                    "cannot update the run state in the cluster, so no other host can take over for now. The run "
                        + "continues and will retry the update (error: \(reason))"
                )
            )
        } catch let error as ClusterAPIError {
            self.writer = nil
            report(
                .notice(
                    """
                    stopped saving the run state to the cluster (\(error)); the run continues, but another host may not \
                    be able to take it over
                    """
                )
            )
        }
    }
}
