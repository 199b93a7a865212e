import ClusterModel
import Config
import Execution
import Rollout
import Support

/// The watch over a run's process.
extension MaintenanceScheduler {
    /// How often the entries and the clock are read while a run is at work.
    private static let watchInterval: Duration = .seconds(5)
    /// The clock counts as set if it has moved by more than this.
    private static let maxClockShift: Duration = .seconds(60)

    /// Lets a process work on a run, and stops it when its entry no longer holds.
    ///
    /// - Parameter entry: nil where the run only finishes the nodes that are out.
    /// - Throws: why the process has not taken the run up.
    mutating func superviseRun(
        _ entry: ScheduledMaintenance?,
        _ work: @escaping @Sendable () async throws -> Void
    ) async throws {
        let before = record.lastRun
        record.mayHaveNodesOut = true
        blockDueEntries(because: "the window has closed while another run was at work")
        if let entry { record.open?[entry.name]?.problem = nil }
        await saveAndDeliver()
        var failure: (any Error)?
        var wasStopped = false
        do { wasStopped = try await watch(entry, during: work) } catch { failure = error }
        try Task.checkCancellation()
        let run = try await actions.lastRun()
        recordProgress(for: run)
        guard let run, run.id != before?.id || run.sessionCount != before?.sessionCount else {
            if wasStopped || actions.pauseRequest != nil { return }
            throw failure ?? UserError("the run has not begun")
        }
        guard let name = entry?.name, let window = record.open?[name] else { return }
        if !run.isOver { record.open?[name]?.run = run.id }
        let now = time.now
        switch run.state {
        case .stopped(.crash): record.open?[name]?.retry.postpone(from: now, isFirstFree: true)
        // The run has done what fits into this window.
        case .stopped(.window):
            endWindow(of: name, .failed, "\(run.id): \(run.reason)", notifies: window.nodesDone.isEmpty)
        default: record.open?[name]?.retry = nil
        }
    }

    /// - Returns: whether the run was stopped from here.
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
                    actions.log("\(entry.name): the run is stopped, as \(reason)")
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
        // The run counts on from the clock as it was at its start.
        if max(actions.clockShift - shift, shift - actions.clockShift) > Self.maxClockShift {
            return "the clock was set"
        }
        // A run may wait that long for a gate or a step, and knows nothing of the days in `skip`.
        if let nextOpening, time.now >= nextOpening { return "the next window has opened" }
        let entries: [ScheduledMaintenance]
        do { entries = try await entriesRetryingOnce() } catch { return Task.isCancelled ? nil : "\(error)" }
        guard let current = entries.first(where: { $0.name == entry.name }) else { return "its entry is gone" }
        if current.entry.isPaused { return "its entry is paused" }
        return current.isSame(as: entry) ? nil : "its entry has changed"
    }

    /// An editor may be writing the settings. If they stay unreadable, a person may have tried to pause the entry.
    private func entriesRetryingOnce() async throws -> [ScheduledMaintenance] {
        do { return try await actions.entries() } catch  where !(error is AgentOrderRejectedError) {
            DebugLog.dropped(error)
            try await time.sleep(until: time.now + Self.watchInterval)
            return try await actions.entries()
        }
    }
}
