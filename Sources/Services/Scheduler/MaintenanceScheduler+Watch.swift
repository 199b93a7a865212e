import ClusterModel
import Config
import Execution
import Rollout
import Support

/// Supervises the process of a run.
extension MaintenanceScheduler {
    /// How often the scheduler checks the maintenance settings and the system clock during a run.
    private static let watchInterval: Duration = .seconds(5)
    /// The largest change of the system clock that is tolerated during a run. If the clock is set forward or back by
    /// more, the scheduler stops the run.
    private static let maxClockShift: Duration = .seconds(60)

    /// Calls `work` to execute a run. Stops the run if the user pauses, changes or removes `entry`.
    ///
    /// - Parameter entry: nil if the run only finishes nodes that are already out of service.
    /// - Throws: the error that prevented the run from starting.
    mutating func superviseRun(
        _ entry: ScheduledMaintenance?,
        _ work: @escaping @Sendable () async throws -> Void
    ) async throws {
        let before = record.lastRun
        record.mayHaveNodesOut = true
        blockDueEntries(because: "the window closed while another run was in progress")
        if let entry { record.open[entry.name]?.problem = nil }
        await saveAndDeliver()
        var failure: (any Error)?
        var wasStopped = false
        do { wasStopped = try await watch(entry, during: work) } catch { failure = error }
        try Task.checkCancellation()
        let run = try await actions.lastRun()
        recordProgress(for: run)
        guard let run, run.id != before?.id || run.sessionCount != before?.sessionCount else {
            if wasStopped || actions.pauseRequest != nil { return }
            throw failure ?? UserError("the run did not start")
        }
        guard let name = entry?.name, let window = record.open[name] else { return }
        if !run.isOver { record.open[name]?.run = run.id }
        let now = time.now
        switch run.stopCause {
        case .crash: record.open[name]?.retry.postpone(from: now, retriesFirstFailureAtOnce: true)
        // The run has stopped because no more work fits into the maintenance window. Record the window's result.
        case .window:
            endWindow(of: name, .failed, "\(run.id): \(run.reason)", notifies: window.nodesDone.isEmpty)
        default: record.open[name]?.retry = nil
        }
    }

    /// Calls `work`, which executes a run. Meanwhile checks the settings and the clock regularly, and stops the run if
    /// necessary.
    ///
    /// - Returns: true if this method stopped the run.
    private func watch(
        _ entry: ScheduledMaintenance?,
        during work: @escaping @Sendable () async throws -> Void
    ) async throws -> Bool {
        let (shift, nextOpening) = (actions.clockShift, entry?.schedule.nextOpening(after: time.now))
        return try await withThrowingTaskGroup(of: Bool.self) { [actions, time] group in
            group.addTask {
                try await work()
                return false
            }
            group.addTask {
                while true {
                    try await time.sleep(until: time.now + Self.watchInterval)
                    actions.recordPoll(at: time.now)
                    guard let entry, let reason = await reasonToStop(entry, shift, nextOpening) else { continue }
                    actions.log("\(entry.name): stopping the run because \(reason)")
                    return true
                }
            }
            defer { group.cancelAll() }
            return try await group.next() ?? false
        }
    }

    private func reasonToStop(
        _ entry: ScheduledMaintenance,
        _ shift: Duration,
        _ nextOpening: Instant?
    ) async -> String? {
        // Stop the run if the system clock was changed. The run would not notice, because it reads that clock only at
        // its start.
        if max(actions.clockShift - shift, shift - actions.clockShift) > Self.maxClockShift {
            return "the system clock was changed"
        }
        // Do not let the run continue into the next maintenance window by itself. The `skip` setting might forbid that
        // date, and the run cannot check this setting.
        if let nextOpening, time.now >= nextOpening { return "it has overrun into the next maintenance window" }
        let entries: [ScheduledMaintenance]
        do { entries = try await entriesRetryingOnce() } catch { return Task.isCancelled ? nil : "\(error)" }
        guard let current = entries.first(where: { $0.name == entry.name }) else {
            return "its `maintenance` entry was removed"
        }
        if current.entry.isPaused { return "its `maintenance` entry is paused" }
        return current.isSame(as: entry) ? nil : "its `maintenance` entry has changed"
    }

    /// Reads the scheduled maintenances. Retries once, because an editor might be saving the file.
    ///
    /// A second failure stops the run, to be safe. The broken edit might have been meant to pause the run.
    private func entriesRetryingOnce() async throws -> [ScheduledMaintenance] {
        do { return try await actions.entries() } catch  where !(error is any WithdrawnEntriesError) {
            DebugLog.dropped(error)
            try await time.sleep(until: time.now + Self.watchInterval)
            return try await actions.entries()
        }
    }
}
