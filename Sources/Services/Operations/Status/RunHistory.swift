package import ClusterModel
package import Execution
import Foundation
package import Planning
package import Rollout
package import Storage
import Support

/// A run as read from its journal. Another process might be executing the run at the same time.
package struct RunHistory: Sendable {
    /// The state of a run: active, stopped for some reason, or ended.
    package enum RunLifecycleState: String, Codable, Sendable {
        /// A process is executing the run.
        case running
        /// A process is executing the run, and is bringing it to a halt.
        case stopping
        /// A user has stopped the run, or its process has exited early as planned. `resume` continues the run.
        case paused
        /// The run stopped by itself because of a problem. `resume` continues the run once the problem is solved.
        case halted
        /// The process ended without recording a halt, for example after a kill or a power failure. `resume` continues
        /// the run.
        case crashed = "brokenOff"
        /// A process is aborting the run.
        case aborting
        case aborted
        case finished
    }

    package var record: RunMetadata
    package var plan: Plan
    package var events: [TimestampedRunEvent]
    package var stateMachine: RunStateMachine
    /// The local process that is executing the run, if any.
    package private(set) var processID: Int?
    /// The run's live status, written by the process that executes the run. Nil if that process has not written a
    /// status yet.
    package private(set) var status: RunStatus?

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
        self.processID = process
        status = process.flatMap { RunStatusFile.read(beside: journal, of: $0) }
    }

    /// Updates the history with the events that the run has recorded since the journal was last read.
    package mutating func add(_ entries: [TimestampedRunEvent]) {
        events += entries
        for entry in entries { stateMachine.apply(entry.event, at: entry.at) }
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
    package var isStopped: Bool { [.paused, .halted, .crashed].contains(state) && !awaitsWindow }

    /// A summary of the run, such as why it has stopped. `evenkeel maintain` uses the summary to decide whether to
    /// resume the run.
    package var summary: UnattendedRunSummary {
        UnattendedRunSummary(id: record.id, events, stateMachine, isRunning: processID != nil)
    }

    /// True if the run is paused until the next maintenance window. `evenkeel maintain` resumes it then.
    package var awaitsWindow: Bool { state == .paused && summary.state == .stopped(.window) }

    package var state: RunLifecycleState {
        switch stateMachine.conclusion {
        case .finished: return .finished
        case .aborted: return .aborted
        case .halted: return wasInterrupted || stateMachine.recorded.isDoneForNow ? .paused : .halted
        case nil: break
        }
        guard processID != nil else { return .crashed }
        if stateMachine.isAborting { return .aborting }
        return stateMachine.stopReason == nil ? .running : .stopping
    }

    /// The reason why the run has stopped, is stopping or is waiting. Nil if the run continues as planned.
    package var reason: LocalizableMessage? {
        switch stateMachine.conclusion {
        case .halted(let reason): return reason
        case .finished, .aborted: return nil
        case nil: break
        }
        return stateMachine.stopReason ?? status?.wait?.reason
            ?? (stateMachine.recorded.isAdmitted || status?.task != nil ? nil : stateMachine.recorded.pauseReason)
    }

    /// Describes the state of each node.
    package var nodeStatusText: NodeStatusText {
        NodeStatusText(stateMachine, reason: reason, isRunning: processID != nil)
    }

    /// SHA-256 of the plan.
    package var planDigest: String { ParsedPlanWithRawJSON.digest(of: record.plan) }

    /// One entry for each process that started or resumed the run, with the time, in chronological order.
    package var sessions: [(hand: RunStartOrResumeRecord, at: Instant)] {
        events.compactMap { if case .sessionStarted(let session) = $0.event { (session, $0.at) } else { nil } }
    }

    /// Returns the command that the user should run next. Nil if there is none.
    func nextCommand(_ commands: SuggestedCommands) -> String? {
        switch state {
        case .running: commands.pause
        case .stopping, .aborting, .aborted, .finished: nil
        case .crashed where stateMachine.isAborting: commands.abort
        case .paused where awaitsWindow: commands.pause
        case .paused, .halted, .crashed: commands.resume
        }
    }

    /// True if the run was interrupted, for example by Ctrl-C. A later resume, undo or failure makes this false again.
    private var wasInterrupted: Bool {
        for entry in events.reversed() {
            switch entry.event {
            case .interrupted: return true
            case .resumed, .undoRequested, .nodeFailed, .taskFailed: return false
            default: continue
            }
        }
        return false
    }
}

extension RunHistory {
    /// Creates the history of a run without any events.
    package init(_ record: RunMetadata, _ plan: Plan) {
        self.init(record: record, plan: plan, events: [], stateMachine: RunStateMachine(replaying: plan))
    }
}

extension RunStateMachine {
    /// Creates a state machine that only replays events. The events also bring the names of the steps.
    package init(replaying plan: Plan, undoableSteps: [String: Set<Int>] = [:]) {
        var spec = RunStateMachineConfiguration(
            waves: plan.waves,
            steps: [:],
            undoableSteps: undoableSteps,
            targetVersion: plan.request.targetVersion,
            soak: plan.policy.canary?.soak ?? .zero,
            returnsNodes: plan.request.returnsNodes
        )
        (spec.tasks, spec.controlPlaneNodes) = (plan.tasks, plan.controlPlaneNodes)
        self.init(spec)
    }
}

extension RunHistory {
    /// Describes each finding that the user has accepted for this plan, with the expiry date.
    package var waivers: [String] {
        plan.policy.givenWaivers.map(\.text)
    }
}

extension [TimestampedRunEvent] {
    /// Omits the start of each process that aborts the run or undoes a node. Its line would say "started by …".
    package var withoutStartsOfAbortsAndUndos: [TimestampedRunEvent] {
        indices.filter { index in
            guard self[index].event.session != nil, index + 1 < count else { return true }
            switch self[index + 1].event {
            case .aborting, .undoRequested: return false
            default: return true
            }
        }.map { self[$0] }
    }
}

extension RunHistory.RunLifecycleState {
    /// The name of the run's state as shown to users. Machine-readable output uses the raw value instead.
    package var text: String { self == .crashed ? "crashed" : rawValue }
}
