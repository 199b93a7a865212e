package import ClusterModel
package import Execution
import Foundation
package import PlanModel
package import Rollout
package import Storage
import Support

/// A run as read from its journal. Another process might be executing the run at the same time.
package struct RunHistory: Sendable {
    package private(set) var timeline: RunTimeline
    /// The local process that is executing the run, if any.
    package private(set) var processID: Int?
    /// The run's live status, written by the process that executes the run. Nil if that process has not written a
    /// status yet.
    package private(set) var status: RunStatus?

    /// - Parameter hasProcess: true if a process on another computer executes the run.
    package init(_ record: RunMetadata, _ plan: Plan, hasProcess: Bool = false) {
        timeline = RunTimeline(record, plan, hasProcess: hasProcess)
    }

    package var record: RunMetadata { timeline.record }
    package var plan: Plan { timeline.plan }
    package var events: [TimestampedRunEvent] { timeline.events }
    package var recorded: RecordedRun { timeline.recorded }
    package var state: RunState { timeline.state }

    /// Reads the events of one run from the journal, and the live status if a process is executing the run.
    ///
    /// - Parameter isLast: true for the last run of the journal. Only that run can be active.
    package static func read(
        _ record: RunMetadata,
        from journal: SQLiteJournal,
        isLast: Bool
    ) async throws -> RunHistory {
        var history = RunHistory(record, try ParsedPlanWithRawJSON(of: record).plan)
        history.add(try await journal.events(of: record.id))
        history.loadStatus(for: isLast ? RunLock.holderProcessID(journal: journal.file) : nil, beside: journal.file)
        return history
    }

    /// Reads the last run of a journal. Nil if no run was ever started.
    package static func last(in file: String) async throws -> RunHistory? {
        guard FileManager.default.fileExists(atPath: file) else { return nil }
        do {
            let journal = try SQLiteJournal.openForReading(path: file)
            defer { tryOrLog { try journal.close() } }
            guard let record = try await journal.lastRun() else { return nil }
            return try await read(record, from: journal, isLast: true)
        } catch HistoryDatabaseError.noRuns {
            return nil
        }
    }

    /// Reads the last run of a plan, and if wanted the later runs after it. Empty if no run has that plan.
    package static func runs(ofPlan planDigest: String, withLater: Bool, in file: String) async throws -> [RunHistory] {
        let journal = try SQLiteJournal.openForReading(path: file)
        defer { tryOrLog { try journal.close() } }
        let runs = try await journal.runs()
        guard let first = runs.firstIndex(where: { ParsedPlanWithRawJSON.digest(of: $0.plan) == planDigest }) else {
            return []
        }
        var histories: [RunHistory] = []
        for index in ((withLater ? 0 : first)...first).reversed() {
            histories.append(try await read(runs[index], from: journal, isLast: index == 0))
        }
        return histories
    }

    /// Loads the status file of the process that is executing the run. `process` is its PID, or nil if there is none.
    package mutating func loadStatus(for process: Int?, beside journal: String) {
        setProcess(process, status: process.flatMap { RunStatusFile.read(beside: journal, of: $0) })
    }

    mutating func setProcess(_ process: Int?, status: RunStatus? = nil) {
        (processID, timeline.hasProcess, self.status) = (process, process != nil, status)
    }

    /// Updates the history with the events that the run has recorded since the journal was last read.
    package mutating func add(_ entries: [TimestampedRunEvent]) {
        for entry in entries { timeline.add(entry) }
    }

    /// Reads all runs of the journal, the newest first.
    package static func all(in journal: SQLiteJournal) async throws -> [RunHistory] {
        let runs = try await journal.runs()
        var histories: [RunHistory] = []
        for record in runs {
            histories.append(try await read(record, from: journal, isLast: record.id == runs.first?.id))
        }
        return histories
    }

    /// True if the run has stopped before its end, and a user has to resume it.
    package var isStopped: Bool { timeline.stop != nil && !timeline.awaitsWindow }

    package var summary: UnattendedRunSummary { UnattendedRunSummary(timeline) }

    /// The reason why the run has stopped, is stopping or is waiting. Nil if the run continues as planned.
    package var reason: LocalizableMessage? {
        if recorded.conclusion != nil { return timeline.reason }
        return timeline.reason ?? status?.wait?.reason
            ?? (recorded.isAdmitted || status?.task != nil ? nil : recorded.pauseReason)
    }

    /// Describes the state of each node.
    package var nodeStatusText: NodeStatusText {
        NodeStatusText(recorded, reason: reason, isRunning: timeline.hasProcess)
    }

    /// SHA-256 of the plan.
    package var planDigest: String { ParsedPlanWithRawJSON.digest(of: record.plan) }

    /// Returns the command that the user should run next. Nil if there is none.
    func nextCommand(_ commands: SuggestedCommands) -> String? {
        switch state {
        case .running: commands.pause
        case .stopping, .aborting, .aborted, .finished: nil
        case .crashed where recorded.isAborting: commands.abort
        case .paused where timeline.awaitsWindow: commands.pause
        case .paused, .halted, .crashed: commands.resume
        }
    }
}

extension RunHistory {
    /// Describes each finding that the user has accepted for this plan, with the expiry date.
    package var waivers: [String] {
        plan.policy.givenWaivers.map(\.text)
    }
}
