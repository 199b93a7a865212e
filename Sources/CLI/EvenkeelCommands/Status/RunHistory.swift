import ClusterModel
import Execution
import Foundation
import Planning
import Rollout
import Storage
import Support

/// A run as its journal tells it, read while the run may be at work in another process.
struct RunHistory: Sendable {
    /// What a run is doing, or why it does nothing.
    enum State: String, Codable, Sendable {
        /// A process is at work.
        case running
        /// A process is at work and comes to its halt.
        case stopping
        /// Somebody stopped it; `resume` goes on.
        case paused
        /// It stopped by itself; `resume` goes on once the cause is gone.
        case halted
        /// Its process ended without a word: killed, a crash, a power failure; `resume` goes on.
        case crashed = "brokenOff"
        /// A process is giving it up.
        case aborting
        case aborted
        case finished
    }

    var record: RunRecord
    var plan: Plan
    var events: [RecordedEvent]
    var stateMachine: RunStateMachine
    /// The process on this machine that is at work; nil where none is.
    private(set) var process: Int?
    /// How the run stands, by the word of that process; nil where it has not said anything yet.
    private(set) var status: RunStatus?

    /// - Parameter isLast: only the last run can be at work.
    static func read(_ record: RunRecord, from journal: SQLiteJournal, isLast: Bool) async throws -> RunHistory {
        var history = RunHistory(record, try LoadedPlan(of: record).plan)
        history.add(try await journal.events(of: record.id))
        history.loadStatus(for: isLast ? RunLock.process(journal: journal.file) : nil, beside: journal.file)
        return history
    }

    /// The last run of a journal; nil where none was ever begun.
    static func last(in file: String) async throws -> RunHistory? {
        guard FileManager.default.fileExists(atPath: file) else { return nil }
        do {
            let journal = try SQLiteJournal.openForReading(path: file)
            defer { tryOrLog { try journal.close() } }
            guard let record = try await journal.lastRun() else { return nil }
            return try await read(record, from: journal, isLast: true)
        } catch HistoryError.noRuns {
            return nil
        }
    }

    /// - Parameter process: the one that is at work; nil where none is.
    mutating func loadStatus(for process: Int?, beside journal: String) {
        self.process = process
        status = process.flatMap { RunStatusFile.read(beside: journal, of: $0) }
    }

    /// Goes on with what has been recorded since.
    mutating func add(_ entries: [RecordedEvent]) {
        events += entries
        for entry in entries { stateMachine.apply(entry.event, at: entry.at) }
    }

    /// The newest first.
    static func all(in journal: SQLiteJournal) async throws -> [RunHistory] {
        let runs = try await journal.runs()
        var histories: [RunHistory] = []
        for record in runs {
            histories.append(try await read(record, from: journal, isLast: record.id == runs.first?.id))
        }
        return histories
    }

    /// Whether it has stopped before its end, and somebody has to go on with it.
    var isStopped: Bool { [.paused, .halted, .crashed].contains(state) && !awaitsWindow }

    /// What decides whether `evenkeel maintain` continues it.
    var summary: RunSummary { RunSummary(id: record.id, events, stateMachine, isRunning: process != nil) }

    /// It has ended its process until the next maintenance window, in which its service continues it.
    var awaitsWindow: Bool { state == .paused && summary.state == .stopped(.window) }

    var state: State {
        switch stateMachine.conclusion {
        case .finished: return .finished
        case .aborted: return .aborted
        case .halted: return wasInterrupted || stateMachine.isDoneForNow ? .paused : .halted
        case nil: break
        }
        guard process != nil else { return .crashed }
        if stateMachine.isAborting { return .aborting }
        return stateMachine.stopReason == nil ? .running : .stopping
    }

    /// Why it stopped, stops or waits; nil where it goes on as planned.
    var reason: String? {
        switch stateMachine.conclusion {
        case .halted(let reason): return reason
        case .finished, .aborted: return nil
        case nil: break
        }
        return stateMachine.stopReason ?? status?.wait?.reason
            ?? (stateMachine.isAdmitted ? nil : stateMachine.pauseReason)
    }

    /// Says of each node what its state means.
    var nodeStatusText: NodeStatusText { NodeStatusText(stateMachine, reason: reason, isRunning: process != nil) }

    /// SHA-256 of the plan.
    var planDigest: String { LoadedPlan.digest(of: record.plan) }

    /// The processes that took it up, in their order.
    var sessions: [(hand: RunSession, at: Instant)] {
        events.compactMap { if case .takenUp(let hand) = $0.event { (hand, $0.at) } else { nil } }
    }

    /// What to type next; nil where nothing is to be done.
    func next(_ commands: SuggestedCommands) -> String? {
        switch state {
        case .running: commands.pause
        case .stopping, .aborting, .aborted, .finished: nil
        case .crashed where stateMachine.isAborting: commands.abort
        case .paused where awaitsWindow: commands.pause
        case .paused, .halted, .crashed: commands.resume
        }
    }

    /// Whether a person's wish came before anything that failed, since the run was taken up last.
    private var wasInterrupted: Bool {
        for entry in events.reversed() {
            switch entry.event {
            case .interrupted: return true
            case .resumed, .nodeFailed: return false
            default: continue
            }
        }
        return false
    }
}

extension RunHistory {
    /// Before anything has happened.
    init(_ record: RunRecord, _ plan: Plan) {
        let spec = RunSpec(
            waves: plan.waves,
            steps: [:],
            targetVersion: plan.request.targetVersion,
            soak: plan.policy.canary?.soak ?? .zero,
            returnsNodes: plan.request.returnsNodes
        )
        self.init(record: record, plan: plan, events: [], stateMachine: RunStateMachine(spec))
    }
}

extension RunHistory {
    /// In words, with their dates.
    var waivers: [String] {
        plan.policy.waivers.map(\.text)
    }
}

extension RunHistory.State {
    /// For texts; the raw value is for programs.
    var text: String { self == .crashed ? "crashed" : rawValue }
}
