import ClusterModel
import Config
import Execution
import Rollout
import Support

/// Decides what the maintenance scheduler does with an unfinished run, such as resuming or aborting the run.
extension MaintenanceScheduler {
    enum UnfinishedRunDecision {
        /// The scheduler has tried to resume or abort the run, and must check again what is due.
        case acted
        /// The unfinished run stays as it is, and no other run may start.
        case blocksNewRuns
        /// The run is waiting, with no node out of service. It may be aborted if another maintenance becomes due.
        case mayBeReplaced
    }

    /// Copies a user's pause request from its file into the saved state, because the file is lost when Evenkeel's pod
    /// is replaced.
    mutating func recordPauseRequest(of run: UnattendedRunSummary?) async throws {
        if let pause = record.pause, run?.id != pause.run || run?.sessionCount != pause.sessionCount {
            record.pause = nil
        }
        guard let who = actions.pauseRequest, run?.state.isActive != true else { return }
        if let run {
            record.pause = UnattendedMaintenanceState.PendingPauseRequest(
                run: run.id,
                sessionCount: run.sessionCount,
                who: who
            )
        } else {
            // There is no run to pause, so skip the maintenance until its next window.
            for entry in entries where isDue(entry) && record.open[entry.name]?.isWorkDone == false {
                endWindow(of: entry.name, .skipped, "maintenance was paused by \(who)")
            }
        }
        try await actions.save(record)
        try actions.clearPauseRequest()
    }

    mutating func handle(_ run: UnattendedRunSummary) async throws -> UnfinishedRunDecision {
        guard var stop = run.stopCause else {
            try await stopIfUnwanted(run)
            return blockDueEntries(because: "another run (\(run.id)) is in progress")
        }
        if stop == .person, record.wasRunning == true { stop = .service }
        guard let name = run.startSettings?.maintenance, record.pause == nil else { return waitForPerson(run, stop) }
        if run.isAborting, run.cordonedNodes.isEmpty {
            return try await tryDiscard(run, as: "the previous abort was interrupted and still needs to be completed")
        }
        if stop == .person || stop == .failure { return waitForPerson(run, stop) }
        if stop == .crash {
            notifyBlocked("\(run.id) was interrupted: \(run.reason)\(run.outOfServiceSuffix)", of: name)
        }

        let entry =
            areEntriesStale
            ? nil : entries.first { $0.name == name && $0.orderSerial == run.startSettings?.order ?? $0.orderSerial }
        let isCurrent = await isCurrent(run, for: entry)
        if let entry, isCurrent == true, mayStart(entry) {
            do {
                try await superviseRun(entry) { [actions] in try await actions.resume(run, of: entry, startsWaves: true)
                }
            } catch { try recordFailure(error, of: entry) }
            return .acted
        }
        if !run.cordonedNodes.isEmpty { return try await finishNodesOutOfService(of: run, stop, name, entry) }
        guard isCurrent == false else { return .mayBeReplaced }
        record.maintainedNodes[name] = nil
        return try await tryDiscard(run, as: "its `maintenance` entry was changed or removed")
    }

    /// A run can outlive the scheduler that has started it. A change of its entry must stop it all the same.
    private func stopIfUnwanted(_ run: UnattendedRunSummary) async throws {
        guard let name = run.startSettings?.maintenance, !areEntriesStale else { return }
        let entry = entries.first { $0.name == name }
        let isPaused = entry?.entry.isPaused == true
        guard await isCurrent(run, for: entry) == false || isPaused, try await actions.stop(run) else { return }
        actions.log(
            "\(name): stopping the run because its `maintenance` entry \(isPaused ? "is paused" : "was changed or removed")"
        )
    }

    /// Whether the run still matches the settings of its scheduled maintenance. Nil if the settings or the playbook
    /// cannot be read.
    private func isCurrent(_ run: UnattendedRunSummary, for entry: ScheduledMaintenance?) async -> Bool? {
        guard let entry else { return areEntriesStale ? nil : false }
        return await tryOrLog { try await actions.isCurrent(run, for: entry) }
    }

    /// Resumes the run to finish the nodes that are out of service, and starts no new wave. This needs no open
    /// maintenance window. But if the end of a window stopped the run, it waits for the next window.
    private mutating func finishNodesOutOfService(
        of run: UnattendedRunSummary,
        _ stop: RunStopCause,
        _ name: String,
        _ entry: ScheduledMaintenance?
    ) async throws -> UnfinishedRunDecision {
        if stop == .window, entry == nil, !areEntriesStale { return waitForPerson(run, stop) }
        guard stop != .window || entry.map(isDue) == true, record.retry.allowsRetry(at: time.now) else {
            let text: LocalizableMessage =
                stop == .window
                ? "\(run.id) is waiting for the next maintenance window\(run.outOfServiceSuffix)"
                : "\(run.id) is waiting to be retried\(run.outOfServiceSuffix)"
            notifyBlocked(text, of: name, once: "out \(run.id) \(run.sessionCount)")
            return blockDueEntries(because: text)
        }
        do {
            try await superviseRun(nil) { [actions] in try await actions.resume(run, of: entry, startsWaves: false) }
            if record.mayHaveNodesOut == true { record.retry.postpone(from: time.now, retriesFirstFailureAtOnce: true) }
        } catch { try recordFailure(error, of: run) }
        return .acted
    }

    private mutating func tryDiscard(
        _ run: UnattendedRunSummary,
        as reason: LocalizableMessage
    ) async throws -> UnfinishedRunDecision {
        guard record.retry.allowsRetry(at: time.now) else {
            return blockDueEntries(because: "\(run.id) cannot be aborted")
        }
        do { try await discard(run, as: reason) } catch { try recordFailure(error, of: run) }
        return .acted
    }

    /// Aborts a run that has no node out of service. Only the run's plan is lost: the scheduler later makes a new plan
    /// for the remaining nodes.
    mutating func discard(_ run: UnattendedRunSummary, as reason: LocalizableMessage) async throws {
        let name = run.startSettings?.maintenance ?? Self.generalNoticeName
        actions.log("\(name): aborting the unfinished run \(run.id) because \(reason)")
        // Remove the run from the window's saved state before the abort. Otherwise the scheduler would think that a
        // user aborted the run, and would skip the window.
        if !run.isAborting {
            record.open[name]?.run = nil
            record.replacedRun = run.id
        }
        try await actions.save(record)
        try await actions.discard(run)
        let last = try await actions.lastRun()
        recordProgress(for: last)
        guard last?.isOver != false || last == run else {
            throw UserError("the previous abort was interrupted and still needs to be completed")
        }
        record.discardedRun = record.lastRun
    }

    private mutating func waitForPerson(
        _ run: UnattendedRunSummary,
        _ stop: RunStopCause
    ) -> UnfinishedRunDecision {
        let reason = record.pause.map { "maintenance was paused by \($0.who)" } ?? run.reason
        let option = run.isOnlyInCluster ? " --from-cluster" : ""
        let text: LocalizableMessage =
            "no maintenance can start, because the last run (\(run.id)) needs attention. Reason: \(reason)\(run.outOfServiceSuffix). "
            + "Resume the run with `evenkeel resume\(option)`, or abort it with `evenkeel abort\(option)`"
        requestForPerson = text
        let isPause = stop != .failure && (stop == .person || record.pause != nil)
        var names = Set(entries.filter(isDue).map(\.name))
        if let name = run.startSettings?.maintenance, !run.cordonedNodes.isEmpty || !isPause { names.insert(name) }
        for name in names.sorted() { notifyBlocked(text, of: name, once: "person \(run.id) \(run.sessionCount)") }
        return blockDueEntries(because: text, isPause: isPause)
    }

    /// Records why the due maintenances cannot start. The maintenances stay due. If the cause goes away, they start
    /// later in the same maintenance window.
    @discardableResult
    mutating func blockDueEntries(because text: LocalizableMessage, isPause: Bool = false) -> UnfinishedRunDecision {
        for entry in entries where isDue(entry) {
            record.open[entry.name]?.problem = text
            record.open[entry.name]?.isPaused = isPause
        }
        return .blocksNewRuns
    }

    /// Saves what the run has done since the last poll. Also updates the node lists of its maintenance window.
    mutating func recordProgress(for run: UnattendedRunSummary?) {
        let known = record.lastRun?.id == run?.id ? record.lastRun : nil
        record.lastRun = run.map(UnattendedMaintenanceState.LastSeenProgress.init)
        record.mayHaveNodesOut = run.flatMap {
            $0.state.isActive || !$0.isOver && !$0.cordonedNodes.isEmpty ? true : nil
        }
        guard let run, record.lastRun != known else { return }
        if run.isOver || known.map({ $0.sessionCount != run.sessionCount }) == true { record.wasRunning = nil }
        if record.mayHaveNodesOut == nil { record.retry = nil }
        updateAbortedPatches(after: run)
        guard let name = run.startSettings?.maintenance else { return }
        let done = Set(run.doneNodes).subtracting(known?.doneNodes ?? [])
        record.maintainedNodes[name] = done.union(record.maintainedNodes[name] ?? []).sorted()
        guard let window = record.open[name] else { return }
        record.open[name]?.nodesDone.formUnion(done)
        record.open[name]?.nodesLeft.formUnion(run.isOver ? [] : run.otherNodes)
        record.open[name]?.nodesLeft.subtract(run.doneNodes)
        switch run.state {
        case .finished:
            record.open[name]?.skippedNodes.formUnion(run.otherNodes)
            record.open[name]?.nodesLeft.subtract(run.otherNodes)
            recordSkippedNodes(run.skippedNodes.map { ($0.key, $0.value) }, of: name)
            if !window.hasMoreParts { finishWork(of: name) }
        case .aborted where window.run == run.id || known == nil: endWindow(of: name, .skipped, "\(run.id) was aborted")
        case _ where run.stopCause == .failure:
            endWindow(of: name, .failed, "\(run.id) halted: \(run.reason)", isFinal: true)
        default: break
        }
    }

    private mutating func updateAbortedPatches(after run: UnattendedRunSummary) {
        let name = run.startSettings?.maintenance
        if run.state == .aborted {
            if let name, run.id != record.replacedRun, let patch = AbortedPatch(run) {
                record.abortedPatches[name] = patch
            }
            return
        }
        if !run.isAborting { record.replacedRun = nil }
        guard run.state == .finished, !run.doneNodes.isEmpty else { return }
        // A person who runs the playbook by hand has decided that the patch is good.
        record.abortedPatches = record.abortedPatches.filter {
            name == nil ? $0.value.playbookDigest != run.playbookDigest : $0.key != name
        }
    }
}

extension UnattendedRunSummary {
    /// Text to append to a notification. It lists the nodes that are out of service, and is empty if there are none.
    var outOfServiceSuffix: LocalizableMessage {
        cordonedNodes.isEmpty ? "" : "; nodes out of service: \(cordonedNodes.joined(separator: ", "))"
    }
}
