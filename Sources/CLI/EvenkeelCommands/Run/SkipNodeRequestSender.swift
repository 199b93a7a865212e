import ClusterModel
import Execution
import Foundation
import Operations
import PlanModel
import Rollout
import Storage
import Support

/// Asks the run that is executing on this computer to skip a node or a task.
struct SkipNodeRequestSender {
    private let location: JournalLocation
    /// How long to wait until the run has read the request to skip a node. A run checks for requests every second.
    private static let timeout: Duration = .seconds(15)

    init(_ location: JournalLocation) { self.location = location }

    /// Makes the last run skip the node.
    ///
    /// - Returns: a message that says what happens to the node.
    /// - Throws: `CommandError` if the run has ended or crashed, or if the node is already done or not in the plan.
    func skip(_ node: String) async throws -> String {
        let journal = try location.journal()
        guard let record = try await journal.runs().first else {
            throw CommandError("no run is recorded: there is nothing to skip")
        }
        let history = try await RunHistory.read(record, from: journal, isLast: true)
        if history.recorded.nodes[node] == nil, history.plan.tasks.contains(where: { $0.name == node }) {
            return try await skipTask(named: node, in: history, journal: journal.file)
        }
        if history.state.isOver {
            throw CommandError("\(record.id) is \(history.state.rawValue): there is nothing to skip")
        }
        guard history.recorded.nodes[node] != nil else {
            throw CommandError(
                "\(node) is not part of \(record.id): list the run's nodes with `evenkeel status --verbose`"
            )
        }
        guard history.recorded.maySkip(node) else {
            throw CommandError("\(node) is already done or skipped: see `evenkeel status`")
        }
        if history.processID == nil { return try await skipInHaltedRun(node, history, journal: journal.file) }
        try await send(node, beside: journal.file)
        return message(forSkipped: node, in: history, SuggestedCommands(location: location, journal: journal.file))
    }

    private func message(forSkipped node: String, in history: RunHistory, _ commands: SuggestedCommands) -> String {
        let work = history.status?.nodes.first { $0.node == node }?.runningStep
        let ended = work.map { "\(node): stopping \u{201C}\($0.name)\u{201D}\n" } ?? ""
        if history.recorded.isRequired(node) {
            return ended + """
                \(node) cannot be left out, because the run cannot finish without it. Retry it with `\(commands.resume)`
                """
        }
        let next = history.state == .running ? "the run continues" : "run `\(commands.resume)` to continue"
        let progress = history.recorded.nodes[node]
        let staysCordoned = progress?.isCordoned == true && (work != nil || progress?.needsUncordonBeforeSkip == false)
        return ended + "\(next) without \(node)" + (staysCordoned ? ", which stays cordoned" : "")
    }

    /// Records the skip in the journal. Throws if the run was killed, because a script might still be running on the
    /// node. Only a resumed run can stop that script.
    private func skipInHaltedRun(_ node: String, _ history: RunHistory, journal: String) async throws -> String {
        var view = history.timeline.view
        // An older release has not recorded which nodes the upgrade needs.
        let isUnknown = history.plan.request.targetVersion != nil && view.recorded.requiredNodes == nil
        guard case .halted = view.conclusion, !isUnknown else { throw noActiveRun(journal: journal) }
        let commands = SuggestedCommands(location: location, journal: journal)
        if view.recorded.isRequired(node) {
            throw CommandError(
                "cannot skip \(node), because the upgrade requires it: fix the node and run `\(commands.resume)`, or "
                    + "abort with `\(commands.abort)`"
            )
        }
        var events = [view.recorded.skipRequest(for: node, by: CurrentUser.name)]
        view.apply(events[0], at: MonotonicWallClock().now)
        // An uncordon needs the cluster, so the resumed run completes such a skip.
        if view.nodes[node]?.needsUncordonBeforeSkip == false,
            let skipped = view.recorded.skipEvent(for: node)
        {
            events.append(skipped)
        }
        try await record(events, in: history, journal: journal)
        return message(forSkipped: node, in: history, commands)
    }

    private func record(_ events: [RunEvent], in history: RunHistory, journal: String) async throws {
        let lock = try RunLock(journal: journal)
        let writer = try SQLiteJournal.open(path: journal)
        let now = max(MonotonicWallClock().now, history.events.last?.at ?? history.record.startedAt)
        for event in events { try await writer.record(event, run: history.record.id, at: now) }
        try writer.close()
        _ = consume lock
    }

    /// Skips a `BetweenWavesTask` (work between two waves). If the run is halted, the request is only recorded.
    ///
    /// Throws if the run was killed, because the task's script might still be running. Only a resumed run can stop that
    /// script.
    private func skipTask(named name: String, in history: RunHistory, journal: String) async throws -> String {
        guard let task = history.recorded.remainingTasks.first(where: { $0.name == name }) else {
            throw CommandError("\(name) is already done or skipped: see `evenkeel status`")
        }
        if task.upgradesAPIServer {
            throw CommandError(
                "cannot skip \(name), because an upgrade must include every control-plane host: fix the host and resume, or abort the run"
            )
        }
        let hasStarted = history.recorded.progress(of: task).startedAt != nil
        let warning = hasStarted ? "; the task had already started, so check what it changed" : ""
        if history.processID != nil {
            try await send(name, beside: journal)
            return "the run continues without \(task.title)\(warning)"
        }
        if history.state == .aborted {
            throw CommandError("\(history.record.id) was aborted: there is nothing to skip")
        }
        guard case .halted = history.recorded.conclusion else { throw noActiveRun(journal: journal) }
        try await record([.skipRequested(node: name, by: CurrentUser.name)], in: history, journal: journal)
        let resume = SuggestedCommands(location: location, journal: journal).resume
        return "run `\(resume)` to continue without \(task.title)\(warning)"
    }

    private func noActiveRun(journal: String) -> CommandError {
        let commands = SuggestedCommands(location: location, journal: journal)
        return CommandError(
            "the run is not currently active: check `evenkeel status`, then resume the run with `\(commands.resume)`"
        )
    }

    /// Writes the request, and waits until the run has read it.
    private func send(_ name: String, beside journal: String) async throws {
        let file = try SkipNodeRequest(node: name, user: CurrentUser.name).write(beside: journal)
        let end = ContinuousClock.now + Self.timeout
        while FileManager.default.fileExists(atPath: file) {
            guard ContinuousClock.now < end else {
                tryOrLog { try FileManager.default.removeItem(atPath: file) }
                throw CommandError("the run is not responding: see `evenkeel status`")
            }
            try await ContinuousClock().sleep(for: .milliseconds(100))
        }
    }
}
