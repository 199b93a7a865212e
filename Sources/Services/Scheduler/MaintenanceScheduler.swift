package import ClusterModel
import Config
import Execution
package import Operations
import Rollout
package import Support

/// Runs scheduled maintenance unattended, and records one result for each maintenance window.
///
/// Between windows, a run stops, and the scheduler resumes it later. All state is saved, so the process may be killed
/// at any time.
package struct MaintenanceScheduler: Sendable {
    /// The maximum time between two polls. In each poll, the scheduler checks whether maintenance is due.
    package static let pollInterval: Duration = .seconds(60)

    /// General notifications show this name instead of the name of a scheduled maintenance.
    static let generalNoticeName = "unattended maintenance"

    let actions: any MaintenanceSchedulerDependencies
    let time: any WallClock
    var record = UnattendedMaintenanceState()
    private var isLoaded = false
    /// The scheduled maintenances from the settings. If reading the settings fails, the old list stays. The scheduler
    /// can then still record a result for each maintenance window.
    private(set) var entries: [ScheduledMaintenance] = []
    /// True if the last attempt to read the scheduled maintenances failed. No new run starts while this is true.
    private(set) var areEntriesStale = false
    /// The names of the scheduled maintenances whose maintenance window was open at the last check.
    var openEntries: Set<String> = []
    /// When the next maintenance window of any scheduled maintenance opens.
    package internal(set) var nextOpening: Instant?
    /// The reason why the scheduler's last poll could not do all maintenance that was due. Nil after a successful poll.
    package private(set) var failure: LocalizableMessage?
    /// The last run at the last check, if it had not ended.
    private var unfinishedRun: UnattendedRunSummary?
    /// Set if only a person can continue that run.
    var requestForPerson: LocalizableMessage?

    /// Creates the scheduler.
    ///
    /// - Parameter time: the clock to use. It must follow changes of the system clock.
    package init(_ actions: any MaintenanceSchedulerDependencies, time: any WallClock) {
        (self.actions, self.time) = (actions, time)
    }

    /// Does all maintenance that is due now. Failures are notified and recorded; only `CancellationError` is thrown.
    ///
    /// - Returns: when the next work is due. Call again within ``pollInterval`` anyway, because settings, clock and
    ///   runs might change.
    package mutating func reconcile() async throws -> Instant {
        failure = nil
        while true {
            let start = time.now
            actions.recordPoll(at: start)
            var hasActed = false
            do { hasActed = try await takeNextAction() } catch {
                try Task.checkCancellation()
                recordFailure("\(error)")
            }
            await saveAndDeliver()
            if hasActed { continue }
            let windows = record.open.values.flatMap { [$0.closing, $0.retry?.notBefore] }
            let moments = (windows + [nextOpening, record.retry?.notBefore]).compactMap(\.self)
            return moments.filter { $0 > start }.min() ?? start + .seconds(86_400)
        }
    }

    /// Handles an unfinished run, or starts a maintenance that is due.
    ///
    /// - Returns: true if an action was taken. More maintenance might then be due.
    private mutating func takeNextAction() async throws -> Bool {
        let run = try await refreshState()
        if let run {
            switch try await handle(run) {
            case .acted: return true
            case .blocksNewRuns: return false
            case .mayBeReplaced: break
            }
        }
        guard let entry = entries.first(where: mayStart) else { return false }
        do { try await start(entry, inPlaceOf: run) } catch { try recordFailure(error, of: entry) }
        return true
    }

    /// Says what ``reconcile()`` has left undone, with the exit code for it. Nil if all work is done, or none was due.
    ///
    /// - Parameter start: when that call began. An earlier outcome counts only while its window is open.
    package func unfinishedWork(since start: Instant) -> CommandError? {
        if let failure { return CommandError(failure.description) }
        let due = entries.first(where: isDue)
        if let run = unfinishedRun, run.startSettings?.maintenance != nil || due != nil {
            if let requestForPerson { return CommandError(requestForPerson.description, code: .halted) }
            let reason = run.state.isActive ? "it is still in progress" : "\(run.reason)\(run.outOfServiceSuffix)"
            return CommandError("\(run.id) has not finished: \(reason)", code: .incomplete)
        }
        if let due {
            let problem = record.open[due.name]?.problem?.description ?? "the last attempt failed"
            return CommandError("\(due.name) is waiting to be retried: \(problem)")
        }
        let left = record.lastOutcomes.filter { outcome in
            guard let entry = entries.first(where: { $0.name == outcome.maintenance }),
                outcome.at >= start || entry.schedule.closingTime(after: time.now) == outcome.closing
            else { return false }
            // An abort also gives the outcome `skipped`, but unlike a pause or a day in `skip`, it leaves work behind.
            return outcome.result.needsAttention
                || outcome.result == .skipped && record.abortedPatches[entry.name] != nil
        }
        if left.isEmpty { return nil }
        let lines = left.map { "\($0.maintenance): \($0.result.text): \($0.text)" }
        return CommandError(lines.joined(separator: "; "), code: .incomplete)
    }

    // MARK: Reading

    /// Reads the scheduled maintenances, the last run and the clock, and updates the scheduler's state.
    ///
    /// - Returns: the last run, if it has not ended.
    mutating func refreshState() async throws -> UnattendedRunSummary? {
        try await loadRecord()
        let readError = try await readEntries()
        let last: UnattendedRunSummary?
        do { last = try await actions.lastRun() } catch {
            try Task.checkCancellation()
            updateWindows()
            if record.mayHaveNodesOut == true {
                let text: LocalizableMessage =
                    "cannot read the record of the last run, whose nodes may still be out of service: \(error)"
                notifyBlocked(
                    text,
                    of: Self.generalNoticeName,
                    once: "run \(record.lastRun?.id ?? "") \(record.lastRun?.sessionCount ?? 0)"
                )
            }
            throw error
        }
        // Record the run's progress first. It might belong to a maintenance window that `updateWindows()` is about to
        // end.
        recordProgress(for: last)
        updateWindows()
        if let readError {
            recordFailure(LocalizableMessage(readError))
        } else {
            record.sentNotifications[Self.generalNoticeName] = nil
        }
        let run = last?.isOver == false && record.lastRun != record.discardedRun ? last : nil
        if let run, let name = run.startSettings?.maintenance { record.open[name]?.run = run.id }
        (unfinishedRun, requestForPerson) = (run, nil)
        try await recordPauseRequest(of: run)
        return run
    }

    /// Loads the saved state once. Results of maintenance windows are recorded only afterwards, because the state might
    /// already contain them.
    private mutating func loadRecord() async throws {
        if isLoaded { return }
        do {
            var stored = try await actions.loadRecord()
            stored.notices = stored.notices + record.notices
            (record, isLoaded) = (stored, true)
        } catch {
            try Task.checkCancellation()
            let text: LocalizableMessage =
                "the maintenance state cannot be read, so no maintenance can start. Nodes from the last run may still be out of service. Cause"
            notifyBlocked(
                "\(text): \(error)",
                of: Self.generalNoticeName,
                once: MaintenanceWindowSchedule().day(of: time.now)
            )
            throw error
        }
    }

    /// Reads the scheduled maintenances into `entries`.
    ///
    /// - Returns: the reason why they cannot be read. Nil on success.
    private mutating func readEntries() async throws -> String? {
        do {
            (entries, areEntriesStale) = (try await actions.entries(), false)
            return nil
        } catch {
            try Task.checkCancellation()
            notifyBlocked(
                "no maintenance can start, because the `maintenance` entries cannot be read: \(error)",
                of: Self.generalNoticeName,
                once: "entries"
            )
            if entries.isEmpty { entries = maintenancesFromSavedState() }
            areEntriesStale = true
            return "\(error)"
        }
    }

    // MARK: Failures and notices

    /// Records a failure for every scheduled maintenance that is due now. If none is due, only logs the failure.
    private mutating func recordFailure(_ text: LocalizableMessage) {
        failure = text
        let due = entries.filter(isDue)
        if due.isEmpty { actions.log("\(text); retrying") }
        for entry in due { recordStartFailure(text, of: entry.name) }
    }

    /// Records a failure of one scheduled maintenance, and delays its retry so that other maintenances can run.
    ///
    /// - Throws: `CancellationError`.
    mutating func recordFailure(_ error: any Error, of entry: ScheduledMaintenance) throws {
        try Task.checkCancellation()
        failure = "\(error)"
        recordStartFailure("\(error)", of: entry.name)
        let now = time.now
        record.open[entry.name]?.retry.postpone(from: now)
    }

    /// Records a failure to finish or abort a run, and delays the retry. The retry happens even if no maintenance
    /// window is open.
    mutating func recordFailure(_ error: any Error, of run: UnattendedRunSummary) throws {
        try Task.checkCancellation()
        failure = "\(error)"
        let text: LocalizableMessage = "\(run.id) cannot be aborted: \(error)\(run.outOfServiceSuffix)"
        notifyBlocked(
            text,
            of: run.startSettings?.maintenance ?? Self.generalNoticeName,
            once: "end \(run.id) \(run.sessionCount)"
        )
        record.retry.postpone(from: time.now)
    }

    private mutating func recordStartFailure(_ text: LocalizableMessage, of name: String) {
        notifyBlocked("maintenance could not start: \(text)", of: name, once: "failure")
        record.open[name]?.problem = text
    }

    /// Sends a `blocked` notification to the hooks. The same text is sent only once per maintenance window.
    ///
    /// - Parameter key: compared instead of the text. Use it if the text varies, for example by a port number.
    mutating func notifyBlocked(_ text: LocalizableMessage, of name: String, once key: String? = nil) {
        guard record.sentNotifications[name, default: []].insert(key ?? text.truncatedForRecord.description).inserted
        else {
            return
        }
        let event = HookSettings.Trigger.blocked.rawValue
        post(PendingHookNotification(event: event, at: time.now, text: "\(name): \(text)", maintenance: name))
    }

    mutating func post(_ notice: PendingHookNotification) {
        var notices = record.notices
        notices.post(notice, through: actions)
        record.notices = notices
    }

    /// Saves the scheduler's state, delivers the queued notifications, and saves the state again. After a crash, a
    /// notification might be sent twice, but is never lost.
    mutating func saveAndDeliver() async {
        await save()
        var notices = record.notices
        if notices.isEmpty { return }
        await notices.deliver(through: actions)
        record.notices = notices
        await save()
    }

    private mutating func save() async {
        // Do not save if the stored state could not be read. Saving would overwrite it with an empty state.
        guard isLoaded else { return }
        do { try await actions.save(record) } catch  where !Task.isCancelled {
            let text: LocalizableMessage = "the maintenance state cannot be saved: \(error)"
            failure = text
            for entry in entries where isDue(entry) { notifyBlocked(text, of: entry.name, once: "record") }
        } catch {
            DebugLog.dropped(error)
            // The save failed after a cancellation, which is harmless. The next process rebuilds the state from the
            // last run and the maintenance windows.
        }
    }
}

extension UnattendedMaintenanceState.RetryBackoff? {
    /// The retry delay doubles after each failure, up to this limit.
    private static var maxRetryDelay: Duration { .seconds(600) }

    /// True if the retry delay has passed, or the clock was set back. A retry further away than `maxRetryDelay` shows
    /// that the clock was set back.
    func allowsRetry(at now: Instant) -> Bool {
        map { $0.notBefore <= now || $0.notBefore > now + Self.maxRetryDelay } ?? true
    }

    /// Counts one more failure, and computes the time of the next retry.
    mutating func postpone(from now: Instant, retriesFirstFailureAtOnce: Bool = false) {
        let failures = (self?.failures ?? 0) + 1
        let pause = Swift.min(
            MaintenanceScheduler.pollInterval * (1 << Swift.min(failures - 1, 10)),
            Self.maxRetryDelay
        )
        let delay = failures == 1 && retriesFirstFailureAtOnce ? .zero : pause
        DebugLog.retry("maintenance", attempt: failures, delay: delay, reason: "the plan or the run failed")
        self = UnattendedMaintenanceState.RetryBackoff(failures: failures, notBefore: now + delay)
    }
}
