import ClusterModel
import Config
import Execution
import Rollout
import Scheduler
import Support

/// An old version of the `evenkeel maintain` loop, with its known bugs. It tests `MaintenanceRuleChecker`: a checker
/// that misses these bugs would prove nothing about the current loop.
struct LegacyMaintenanceLoop {
    private enum LastRunState { case over, atWork, died, paused, waits }

    private let tool: SimulatedMaintenanceActions
    /// The old loop read the clock only at its start, and missed later clock changes.
    private let shiftAtStart: Duration
    private var record: UnattendedMaintenanceState

    private var now: Instant { tool.now + (shiftAtStart - tool.clockShift) }

    static func serve(_ tool: SimulatedMaintenanceActions) async throws {
        let record = try tool.call { $0.folderRecord } ?? UnattendedMaintenanceState()
        var maintenance = LegacyMaintenanceLoop(tool: tool, shiftAtStart: tool.clockShift, record: record)
        while true {
            var next = maintenance.now
            do {
                let entries = try await tool.entries()
                while next <= maintenance.now { next = try await maintenance.check(entries) }
            } catch  where !Task.isCancelled {
                next = maintenance.now + .seconds(60)
            }
            try tool.call { $0.checker.noteCheck(since: $0.now, couldReadSettings: $0.isReadable) }
            try await tool.wait(next.since(maintenance.now))
        }
    }

    private mutating func check(_ entries: [ScheduledMaintenance]) async throws -> Instant {
        var isPaused = false
        for scheduled in entries {
            let (entry, windows) = (scheduled.entry, scheduled.schedule)
            guard let closing = windows.closingTime(after: now), record.done[entry.name] != closing else { continue }
            if entry.skippedDays.contains(windows.day(of: now)) {
                try finish(entry, closing)
                continue
            }
            if entry.isPaused {
                isPaused = true
                continue
            }
            switch try await lastRun() {
            case .over: break
            case .atWork: return now + .seconds(60)
            case .died:
                try await resume()
                return now
            case .paused where record.wasRunning == true:
                try await carryOut(resume)
                return now
            case .paused, .waits:
                try await notify(["nothing starts while the last run waits for a person"], of: entry)
                return now + .seconds(60)
            }
            let planned = try await tool.plan(scheduled, excluding: record.maintainedNodes[entry.name] ?? [])
            if planned.isUnknown { throw UserError("no machine answers") }
            try await notify(planned.blockingFindings.map(\.description), of: entry)
            if !planned.nodes.isEmpty, planned.blockingFindings.isEmpty || entry.onObstacle == .skip {
                try await carryOut { [tool] in try await tool.run(scheduled, terms: RunStartSettings()) }
                if planned.hasMoreParts {
                    record.maintainedNodes = [entry.name: planned.nodes]
                    try saveRecord()
                    return now
                }
            }
            try finish(entry, closing)
        }
        if isPaused { return now + .seconds(60) }
        return entries.compactMap { $0.schedule.nextOpening(after: now) }.min() ?? now + .seconds(3600)
    }

    /// The old loop classified a run by one word of `evenkeel status`. Without a journal, it resumed any run that was
    /// stored in the cluster.
    private func lastRun() async throws -> LastRunState {
        let (run, isAtWork) = try tool.call { ($0.run, $0.process != nil) }
        guard let run, !run.isOver else { return .over }
        guard run.isLocal else {
            try? await resume()
            return try tool.call { $0.run?.isOver } == true ? .atWork : .over
        }
        if isAtWork { return .atWork }
        guard case .halted(let reason) = run.rollout.conclusion else { return .died }
        return reason == "interrupted" ? .paused : .waits
    }

    /// The old loop passed `--window` to `run`, but not to `resume`.
    private func resume() async throws {
        try await tool.execute(.init(aim: .resume, terms: RunStartSettings(), window: nil))
    }

    private mutating func carryOut(_ run: () async throws -> Void) async throws {
        record.wasRunning = true
        try saveRecord()
        do { try await run() } catch let error where !Task.isCancelled {
            record.wasRunning = nil
            try saveRecord()
            throw error
        }
        try Task.checkCancellation()
        record.wasRunning = nil
        try saveRecord()
    }

    /// The old loop had no window outcomes. To be fair to it, each finished window counts as having a delivered
    /// outcome.
    private mutating func finish(_ entry: ScheduledMaintenanceSettings, _ closing: Instant) throws {
        (record.done[entry.name], record.maintainedNodes) = (closing, [:])
        try saveRecord()
        let outcome = MaintenanceWindowOutcome(
            maintenance: entry.name,
            closing: closing,
            at: now,
            result: .skipped,
            text: ""
        )
        let notice = PendingHookNotification(event: "windowEnded", at: now, text: "", outcome: outcome)
        try tool.call { site in
            site.checker.noteRecorded([outcome])
            site.checker.noteDelivery(of: notice)
        }
    }

    /// The old loop treated a notification as delivered even if the hook failed.
    private mutating func notify(_ texts: [String], of entry: ScheduledMaintenanceSettings) async throws {
        for text in texts where record.sentNotifications[entry.name]?.contains(text) != true {
            _ = await tool.deliver(PendingHookNotification(event: "blocked", at: now, text: text), to: "pager")
        }
        record.sentNotifications[entry.name] = texts.isEmpty ? nil : Set(texts)
        try saveRecord()
    }

    /// The old loop saved its record only in the state folder.
    private func saveRecord() throws { try tool.call { $0.folderRecord = record } }
}
