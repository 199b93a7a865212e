package import ClusterModel
import Config
import Execution
import Rollout
package import Support

/// Does the maintenance of a site window after window, so that nobody has to be there.
///
/// Three rules hold. A run carries its own terms and says who stopped it. No run sleeps into the next window, and clock,
/// settings and orders are read again before anything starts. Every window ends with one recorded outcome.
///
/// It may be killed at any point: all that it knows is in its record and in that of the run.
package struct MaintenanceScheduler: Sendable {
    /// The longest time between two looks.
    package static let pollInterval: Duration = .seconds(60)

    /// Notices that concern no single entry have this name. No entry can have it, as it has a space.
    static let generalNoticeName = "unattended maintenance"

    let actions: any ScheduledMaintenanceActions
    let time: any WallClock
    var record = MaintenanceRecord()
    private var isLoaded = false
    /// The entries as they were read last. Their windows still need an outcome while the settings cannot be read.
    private(set) var entries: [ScheduledMaintenance] = []
    /// Nothing starts by entries that could not be read again.
    private(set) var areEntriesStale = false
    /// The names of the entries whose windows were open at the last reading of the clock.
    var openEntries: Set<String> = []
    /// When the next window of any entry opens.
    package internal(set) var nextOpening: Instant?
    /// Why the last look could not do all that was due; nil where it could.
    package private(set) var failure: String?

    /// - Parameter time: must follow the machine's clock when that is set.
    package init(_ actions: any ScheduledMaintenanceActions, time: any WallClock) {
        (self.actions, self.time) = (actions, time)
    }

    /// Does what is due now, one thing after another. Failures become notices and outcomes.
    ///
    /// - Returns: when the next thing is due if nothing changes. Settings, clock and runs may change at any time, so the
    ///   next look must come after ``interval`` at the latest.
    /// - Throws: `CancellationError`.
    package mutating func reconcile() async throws -> Instant {
        failure = nil
        while true {
            let start = time.now
            actions.recordPoll(at: start)
            var hasActed = false
            do { hasActed = try await step() } catch {
                try Task.checkCancellation()
                recordFailure("\(error)")
            }
            await saveAndDeliver()
            if hasActed { continue }
            let windows = record.open?.values.flatMap { [$0.closing, $0.retry?.notBefore] } ?? []
            let moments = (windows + [nextOpening, record.retry?.notBefore]).compactMap(\.self)
            return moments.filter { $0 > start }.min() ?? start + .seconds(86_400)
        }
    }

    /// - Returns: whether it has done something after which more may be due.
    private mutating func step() async throws -> Bool {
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

    // MARK: Reading

    /// Reads the entries, the last run and the clock, and brings the record up to date with them.
    ///
    /// - Returns: the last run, if it is not over.
    mutating func refreshState() async throws -> RunSummary? {
        try await loadRecord()
        let readError = try await readEntries()
        let last: RunSummary?
        do { last = try await actions.lastRun() } catch {
            try Task.checkCancellation()
            updateWindows()
            if record.mayHaveNodesOut == true {
                let text = "the last run cannot be read, and its nodes may be out of service: \(error)"
                notifyBlocked(
                    text,
                    of: Self.generalNoticeName,
                    once: "run \(record.lastRun?.id ?? "") \(record.lastRun?.sessionCount ?? 0)"
                )
            }
            throw error
        }
        // What a run has done belongs to the window in which it began, also if that has closed since.
        recordProgress(for: last)
        updateWindows()
        if let readError { recordFailure(readError) } else { record.sentNotifications[Self.generalNoticeName] = nil }
        let run = last?.isOver == false && record.lastRun != record.discardedRun ? last : nil
        if let run, let name = run.conditions?.maintenance { record.open?[name]?.run = run.id }
        try await recordPauseRequest(of: run)
        return run
    }

    /// Without the record no window gets an outcome, as it may have one already. Those that pass meanwhile get it later.
    private mutating func loadRecord() async throws {
        if isLoaded { return }
        do {
            var stored = try await actions.loadRecord()
            stored.notices = (stored.notices ?? []) + (record.notices ?? [])
            (record, isLoaded) = (stored, true)
        } catch {
            try Task.checkCancellation()
            let text = "nothing starts, as its record cannot be read; nodes of its last run may be out of service"
            notifyBlocked("\(text): \(error)", of: Self.generalNoticeName, once: WindowSchedule().day(of: time.now))
            throw error
        }
    }

    /// - Returns: why they cannot be read; nil where they can.
    private mutating func readEntries() async throws -> String? {
        do {
            (entries, areEntriesStale) = (try await actions.entries(), false)
            return nil
        } catch {
            try Task.checkCancellation()
            notifyBlocked(
                "nothing starts, as its entries cannot be read: \(error)",
                of: Self.generalNoticeName,
                once: "entries"
            )
            if entries.isEmpty { entries = entriesOfRecord() }
            areEntriesStale = true
            return "\(error)"
        }
    }

    // MARK: Failures and notices

    /// A failure costs the windows that are open. Between windows it costs nothing, and only the log has it.
    private mutating func recordFailure(_ text: String) {
        failure = text
        let due = entries.filter(isDue)
        if due.isEmpty { actions.log("\(text); tries again") }
        for entry in due { recordStartFailure(text, of: entry.name) }
    }

    /// The entry is tried again after a pause, in which the others have their turn.
    ///
    /// - Throws: `CancellationError`.
    mutating func recordFailure(_ error: any Error, of entry: ScheduledMaintenance) throws {
        try Task.checkCancellation()
        failure = "\(error)"
        recordStartFailure("\(error)", of: entry.name)
        let now = time.now
        record.open?[entry.name]?.retry.postpone(from: now)
    }

    /// The same for the finishing or giving up of a run, which is tried also between windows.
    mutating func recordFailure(_ error: any Error, of run: RunSummary) throws {
        try Task.checkCancellation()
        failure = "\(error)"
        let text = "\(run.id) cannot be brought to an end: \(error)\(run.outOfServiceSuffix)"
        notifyBlocked(
            text,
            of: run.conditions?.maintenance ?? Self.generalNoticeName,
            once: "end \(run.id) \(run.sessionCount)"
        )
        record.retry.postpone(from: time.now)
    }

    private mutating func recordStartFailure(_ text: String, of name: String) {
        notifyBlocked("nothing could be started: \(text)", of: name, once: "failure")
        record.open?[name]?.problem = text
    }

    /// Sends a notice to the hooks for `blocked`, once until the entry's next window opens.
    ///
    /// - Parameter key: stands for a text that may differ each time, for example by a port.
    mutating func notifyBlocked(_ text: String, of name: String, once key: String? = nil) {
        guard record.sentNotifications[name, default: []].insert(key ?? text.truncatedForRecord).inserted else {
            return
        }
        let event = HookSettings.Trigger.blocked.rawValue
        post(PendingHookNotification(event: event, at: time.now, text: "\(name): \(text)", maintenance: name))
    }

    mutating func post(_ notice: PendingHookNotification) {
        var notices = record.notices ?? []
        notices.post(notice, through: actions)
        record.notices = notices
    }

    /// The record is written before and after the delivery: a notice may come twice, and is never lost.
    mutating func saveAndDeliver() async {
        await save()
        guard var notices = record.notices else { return }
        await notices.deliver(through: actions)
        record.notices = notices.isEmpty ? nil : notices
        await save()
    }

    private mutating func save() async {
        // A record that could not be read must not be replaced by an empty one.
        guard isLoaded else { return }
        do { try await actions.save(record) } catch  where !Task.isCancelled {
            let text = "its record cannot be written: \(error)"
            failure = text
            for entry in entries where isDue(entry) { notifyBlocked(text, of: entry.name, once: "record") }
        } catch {
            DebugLog.dropped(error)
            // The next process finds the same run and the same windows, and comes to the same record.
        }
    }
}

extension MaintenanceRecord.RetryBackoff? {
    /// The pause after repeated failures doubles up to this.
    private static var maxRetryDelay: Duration { .seconds(600) }

    /// A clock that was set back does not make the pause longer.
    func allowsRetry(at now: Instant) -> Bool {
        map { $0.notBefore <= now || $0.notBefore > now + Self.maxRetryDelay } ?? true
    }

    /// - Parameter isFirstFree: the first failure is tried again at once.
    mutating func postpone(from now: Instant, isFirstFree: Bool = false) {
        let failures = (self?.failures ?? 0) + 1
        let pause = Swift.min(
            MaintenanceScheduler.pollInterval * (1 << Swift.min(failures - 1, 10)),
            Self.maxRetryDelay
        )
        let delay = failures == 1 && isFirstFree ? .zero : pause
        DebugLog.retry("maintenance", attempt: failures, delay: delay, reason: "the plan or the run failed")
        self = MaintenanceRecord.RetryBackoff(failures: failures, notBefore: now + delay)
    }
}
