import ClusterModel
import Config
import Execution
import Rollout
import Support

/// Records exactly one result for each maintenance window of each scheduled maintenance.
extension MaintenanceScheduler {
    /// How many results of past maintenance windows the scheduler keeps.
    private static let maxOutcomes = 60

    /// True if the scheduled maintenance is not paused, and its maintenance window is open and has no result yet.
    func isDue(_ entry: ScheduledMaintenance) -> Bool {
        openEntries.contains(entry.name) && record.open[entry.name] != nil && !entry.entry.isPaused
    }

    /// Restores the names and windows of the scheduled maintenances from the saved state. This is the fallback until
    /// the settings can be read.
    func maintenancesFromSavedState() -> [ScheduledMaintenance] {
        record.windows.sorted { $0.key < $1.key }.compactMap { name, windows in
            var entry = ScheduledMaintenanceSettings(name: name, playbook: "")
            entry.windows = windows.compactMap { MaintenanceWindowSettings($0) }
            return tryOrLog { try ScheduledMaintenance(entry, at: time.now) }
        }
    }

    /// Records a result for each maintenance window that has closed, and records the windows that have opened.
    mutating func updateWindows() {
        let now = time.now
        for name in record.windows.keys.sorted() where !entries.contains(where: { $0.name == name }) {
            endWindow(of: name, .skipped, "the `maintenance` entry was removed or revoked")
            record.windows[name] = nil
            record.accountedUntil[name] = nil
            record.maintainedNodes[name] = nil
            record.sentNotifications[name] = nil
        }
        (openEntries, nextOpening) = ([], nil)
        for entry in entries {
            let closing = entry.schedule.closingTime(after: now)
            applyWindowChanges(of: entry, closing: closing, at: now)
            // End the maintenance window if its closing time has passed or changed. For a 24/7 window, that time
            // changes daily. Such a window therefore gets one result per day.
            if let open = record.open[entry.name], open.closing <= now || closing ?? open.closing != open.closing {
                closeWindow(of: entry.name)
            }
            if let next = endMissedWindows(of: entry, at: now) { nextOpening = min(nextOpening ?? next, next) }
            if let closing {
                openWindow(of: entry, until: closing, at: now)
            } else {
                record.open[entry.name]?.problem =
                    "the window closed early, because the schedule was changed or the clock was set back"
                record.open[entry.name]?.isPaused = true
            }
        }
    }

    /// Handles a change of the maintenance windows in the settings. If the current window is still open under the new
    /// settings, only its closing time changes.
    private mutating func applyWindowChanges(of entry: ScheduledMaintenance, closing: Instant?, at now: Instant) {
        let windows = entry.entry.windows.map(\.text)
        guard record.windows[entry.name] != windows else { return }
        record.windows[entry.name] = windows
        record.accountedUntil[entry.name] = now
        if let closing, let open = record.open[entry.name], open.closing > now {
            record.open[entry.name]?.closing = closing
        }
    }

    private mutating func openWindow(of entry: ScheduledMaintenance, until closing: Instant, at now: Instant) {
        let name = entry.name
        if record.open[name] == nil {
            if record.done[name] == closing { return }
            record.open[name] = UnattendedMaintenanceState.CurrentWindowProgress(closing: closing)
            // Forget which notifications were sent, so that a lasting problem is reported again in each maintenance
            // window.
            record.sentNotifications[name] = nil
        }
        openEntries.insert(name)
        record.open[name]?.isPaused = entry.entry.isPaused
        if entry.entry.isPaused { record.open[name]?.problem = "the `maintenance` entry has `paused: true`" }
        if let day = entry.skippedDay(at: now) {
            endWindow(of: name, .skipped, "\(day) is listed under `skip` in the `maintenance` entry")
        }
    }

    /// Records the maintenance windows that were missed because the scheduler was down, or busy with the run of another
    /// maintenance.
    ///
    /// - Returns: when the next window of `entry` opens.
    private mutating func endMissedWindows(of entry: ScheduledMaintenance, at now: Instant) -> Instant? {
        // The clock might have been set back, so never start the search in the future. The clock might also have jumped
        // forward from 1970, so look back at most `lookback`.
        var cursor = max(
            min(record.accountedUntil[entry.name] ?? now, now),
            now + (.zero - ScheduledMaintenance.lookback)
        )
        var missed: [(opening: Instant, closing: Instant)] = []
        var next = entry.schedule.nextOpening(after: cursor)
        while let opening = next, opening <= now {
            if let closing = entry.schedule.closingTime(after: opening), closing <= now,
                closing != record.done[entry.name]
            {
                missed.append((opening, closing))
            }
            (cursor, next) = (opening, entry.schedule.nextOpening(after: opening))
        }
        record.accountedUntil[entry.name] = cursor
        for (opening, closing) in missed.suffix(Self.maxOutcomes) {
            let isSkipped = entry.entry.isPaused || entry.skippedDay(at: opening) != nil
            let text: LocalizableMessage =
                """
                the maintenance window at \(entry.schedule.text(opening)) was missed, because Evenkeel was not \
                running or was busy
                """
            if !isSkipped { notifyBlocked(text, of: entry.name, once: "missed \(now)") }
            let result: MaintenanceWindowOutcome.CompletionStatus = isSkipped ? .skipped : .failed
            add(
                MaintenanceWindowOutcome(maintenance: entry.name, closing: closing, at: now, result: result, text: text)
            )
        }
        return next
    }

    private mutating func closeWindow(of name: String) {
        guard let window = record.open[name] else { return }
        if window.isWorkDone { return endWindow(ofFinished: name) }
        let text = window.problem ?? "the window closed before the work was done"
        let notifies = !window.isPaused && window.nodesDone.isEmpty && record.sentNotifications[name] == nil
        endWindow(of: name, window.isPaused ? .skipped : .failed, text, notifies: notifies)
    }

    /// Records the result of a maintenance window after the scheduler has maintained all nodes that it could.
    mutating func endWindow(ofFinished name: String) {
        guard let window = record.open[name] else { return }
        let done: LocalizableMessage = "\(window.nodesDone.count, "node") done"
        let obstacles = window.skipReasons + window.obstacles
        if let first = obstacles.first {
            let more: LocalizableMessage = obstacles.count > 1 ? " (and \(obstacles.count - 1) more)" : ""
            return endWindow(of: name, .failed, "\(done); \(first)\(more)")
        }
        record.open[name]?.nodesLeft = []
        record.abortedPatches[name] = nil
        if window.nodesDone.isEmpty { return endWindow(of: name, .nothingNeeded, "all nodes are up to date") }
        endWindow(of: name, .done, done)
    }

    /// Ends the open maintenance window, and records its result. `skipped` and `failed` become `partlyDone` if some
    /// nodes were finished.
    ///
    /// - Parameters:
    ///   - notifies: true to also send `text` as a `blocked` notification.
    ///   - isFinal: true to record `result` unchanged.
    mutating func endWindow(
        of name: String,
        _ result: MaintenanceWindowOutcome.CompletionStatus,
        _ text: LocalizableMessage,
        notifies: Bool = false,
        isFinal: Bool = false
    ) {
        guard let window = record.open.removeValue(forKey: name) else { return }
        let isPartly = !isFinal && !result.isSuccess && !window.nodesDone.isEmpty
        record.done[name] = window.closing
        if notifies { notifyBlocked(text, of: name) }
        add(
            MaintenanceWindowOutcome(
                maintenance: name,
                closing: window.closing,
                at: time.now,
                result: isPartly ? .partlyDone : result,
                text: text.truncatedForRecord,
                nodesDone: window.nodesDone.count,
                nodesLeft: window.nodesLeft.count
            )
        )
    }

    private mutating func add(_ outcome: MaintenanceWindowOutcome) {
        let name = outcome.maintenance
        record.outcomes = Array((record.outcomes + [outcome]).suffix(Self.maxOutcomes))
        if outcome.result.isSuccess { record.lastSuccess[name] = outcome.at }
        let event = HookSettings.Trigger.windowEnded.rawValue
        let text = "\(name): maintenance window ended (\(outcome.result.text)): \(outcome.text)"
        post(PendingHookNotification(event: event, at: outcome.at, text: text, maintenance: name, outcome: outcome))
    }
}
