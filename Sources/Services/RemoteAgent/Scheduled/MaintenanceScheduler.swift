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
    package static let interval: Duration = .seconds(60)

    /// Notices that concern no single entry have this name. No entry can have it, as it has a space.
    static let allEntries = "unattended maintenance"

    let tool: any ScheduledMaintenanceActions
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
    package init(_ tool: any ScheduledMaintenanceActions, time: any WallClock) { (self.tool, self.time) = (tool, time) }

    /// Does what is due now, one thing after another. Failures become notices and outcomes.
    ///
    /// - Returns: when the next thing is due if nothing changes. Settings, clock and runs may change at any time, so the
    ///   next look must come after ``interval`` at the latest.
    /// - Throws: `CancellationError`.
    package mutating func look() async throws -> Instant {
        failure = nil
        while true {
            let start = time.now
            tool.noteLook(at: start)
            var hasActed = false
            do { hasActed = try await step() } catch {
                try Task.checkCancellation()
                noteFailure("\(error)")
            }
            await keepAndDeliver()
            if hasActed { continue }
            let windows = record.open?.values.flatMap { [$0.closing, $0.retry?.notBefore] } ?? []
            let moments = (windows + [nextOpening, record.retry?.notBefore]).compactMap(\.self)
            return moments.filter { $0 > start }.min() ?? start + .seconds(86_400)
        }
    }

    /// - Returns: whether it has done something after which more may be due.
    private mutating func step() async throws -> Bool {
        let run = try await readAll()
        if let run {
            switch try await handle(run) {
            case .acted: return true
            case .blocks: return false
            case .yields: break
            }
        }
        guard let entry = entries.first(where: mayStart) else { return false }
        do { try await start(entry, inPlaceOf: run) } catch { try noteFailure(error, of: entry) }
        return true
    }

    // MARK: Reading

    /// Reads the entries, the last run and the clock, and brings the record up to date with them.
    ///
    /// - Returns: the last run, if it is not over.
    mutating func readAll() async throws -> RunSummary? {
        try await loadRecord()
        let unreadable = try await readEntries()
        let last: RunSummary?
        do { last = try await tool.lastRun() } catch {
            try Task.checkCancellation()
            updateWindows()
            if record.mayHaveNodesOut == true {
                let text = "the last run cannot be read, and its nodes may be out of service: \(error)"
                tell(text, of: Self.allEntries, once: "run \(record.lastRun?.id ?? "") \(record.lastRun?.hands ?? 0)")
            }
            throw error
        }
        // What a run has done belongs to the window in which it began, also if that has closed since.
        account(for: last)
        updateWindows()
        if let unreadable { noteFailure(unreadable) } else { record.told[Self.allEntries] = nil }
        let run = last?.isOver == false && record.lastRun != record.discardedRun ? last : nil
        if let run, let name = run.terms?.maintenance { record.open?[name]?.run = run.id }
        try await takePause(of: run)
        return run
    }

    /// Without the record no window gets an outcome, as it may have one already. Those that pass meanwhile get it later.
    private mutating func loadRecord() async throws {
        if isLoaded { return }
        do {
            var stored = try await tool.loadRecord()
            stored.notices = (stored.notices ?? []) + (record.notices ?? [])
            (record, isLoaded) = (stored, true)
        } catch {
            try Task.checkCancellation()
            let text = "nothing starts, as its record cannot be read; nodes of its last run may be out of service"
            tell("\(text): \(error)", of: Self.allEntries, once: WindowSchedule().day(of: time.now))
            throw error
        }
    }

    /// - Returns: why they cannot be read; nil where they can.
    private mutating func readEntries() async throws -> String? {
        do {
            (entries, areEntriesStale) = (try await tool.entries(), false)
            return nil
        } catch {
            try Task.checkCancellation()
            tell("nothing starts, as its entries cannot be read: \(error)", of: Self.allEntries, once: "entries")
            if entries.isEmpty { entries = entriesOfRecord() }
            areEntriesStale = true
            return "\(error)"
        }
    }

    // MARK: Failures and notices

    /// A failure costs the windows that are open. Between windows it costs nothing, and only the log has it.
    private mutating func noteFailure(_ text: String) {
        failure = text
        let due = entries.filter(isDue)
        if due.isEmpty { tool.log("\(text); tries again") }
        for entry in due { noteTrouble(text, of: entry.name) }
    }

    /// The entry is tried again after a pause, in which the others have their turn.
    ///
    /// - Throws: `CancellationError`.
    mutating func noteFailure(_ error: any Error, of entry: ScheduledMaintenance) throws {
        try Task.checkCancellation()
        failure = "\(error)"
        noteTrouble("\(error)", of: entry.name)
        let now = time.now
        record.open?[entry.name]?.retry.postpone(from: now)
    }

    /// The same for the finishing or giving up of a run, which is tried also between windows.
    mutating func noteFailure(_ error: any Error, of run: RunSummary) throws {
        try Task.checkCancellation()
        failure = "\(error)"
        let text = "\(run.id) cannot be brought to an end: \(error)\(run.outText)"
        tell(text, of: run.terms?.maintenance ?? Self.allEntries, once: "end \(run.id) \(run.hands)")
        record.retry.postpone(from: time.now)
    }

    private mutating func noteTrouble(_ text: String, of name: String) {
        tell("nothing could be started: \(text)", of: name, once: "failure")
        record.open?[name]?.trouble = text
    }

    /// Sends a notice to the hooks for `blocked`, once until the entry's next window opens.
    ///
    /// - Parameter key: stands for a text that may differ each time, for example by a port.
    mutating func tell(_ text: String, of name: String, once key: String? = nil) {
        guard record.told[name, default: []].insert(key ?? text.shortened).inserted else { return }
        let event = HookSettings.Trigger.blocked.rawValue
        post(PendingHookNotification(event: event, at: time.now, text: "\(name): \(text)", maintenance: name))
    }

    mutating func post(_ notice: PendingHookNotification) {
        var notices = record.notices ?? []
        notices.post(notice, through: tool)
        record.notices = notices
    }

    /// The record is written before and after the delivery: a notice may come twice, and is never lost.
    mutating func keepAndDeliver() async {
        await keep()
        guard var notices = record.notices else { return }
        await notices.deliver(through: tool)
        record.notices = notices.isEmpty ? nil : notices
        await keep()
    }

    private mutating func keep() async {
        // A record that could not be read must not be replaced by an empty one.
        guard isLoaded else { return }
        do { try await tool.save(record) } catch  where !Task.isCancelled {
            let text = "its record cannot be written: \(error)"
            failure = text
            for entry in entries where isDue(entry) { tell(text, of: entry.name, once: "record") }
        } catch {
            DebugLog.dropped(error)
            // The next process finds the same run and the same windows, and comes to the same record.
        }
    }
}

extension MaintenanceRecord.RetryBackoff? {
    /// The pause after repeated failures doubles up to this.
    private static var longestPause: Duration { .seconds(600) }

    /// A clock that was set back does not make the pause longer.
    func allowsTry(at now: Instant) -> Bool {
        map { $0.notBefore <= now || $0.notBefore > now + Self.longestPause } ?? true
    }

    /// - Parameter isFirstFree: the first failure is tried again at once.
    mutating func postpone(from now: Instant, isFirstFree: Bool = false) {
        let failures = (self?.failures ?? 0) + 1
        let pause = Swift.min(MaintenanceScheduler.interval * (1 << Swift.min(failures - 1, 10)), Self.longestPause)
        let delay = failures == 1 && isFirstFree ? .zero : pause
        DebugLog.retry("maintenance", attempt: failures, delay: delay, reason: "the plan or the run failed")
        self = MaintenanceRecord.RetryBackoff(failures: failures, notBefore: now + delay)
    }
}
