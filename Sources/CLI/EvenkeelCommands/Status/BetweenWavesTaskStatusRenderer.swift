import ClusterModel
import Operations
import Reporting
import Rollout

/// Renders the status of the work between waves: one-time playbook steps, and machines without a Node object.
struct BetweenWavesTaskStatusRenderer {
    let tasks: [RunStatusReport.TaskEntry]
    let runState: RunState
    let commands: SuggestedCommands
    let style: TextLayoutOptions

    private static let maxRows = 6

    /// The table of work between waves: run-once steps, and machines without a Node object. A long table shows only a
    /// few rows, from just before the first unfinished one.
    var table: [String] {
        if tasks.isEmpty { return [] }
        let current = tasks.firstIndex { ![.done, .notNeeded, .skipped].contains($0.summary.state) } ?? tasks.count
        let first = max(0, min(current - 1, tasks.count - Self.maxRows))
        let shown = style.isVerbose ? tasks[...] : tasks.dropFirst(first).prefix(Self.maxRows)
        var table = TextTable([
            .left("TASK", mayShrink: true), .left("STATE"), .right("TOOK"), .left("DETAILS", mayShrink: true),
        ])
        for task in shown {
            let summary = task.summary
            let time = summary.startedAt == nil ? "-" : DurationFormatter.text(.seconds(summary.seconds.rounded(.down)))
            table.add([
                .init(summary.label), .init(summary.state.label, summary.state.style), .init(time),
                .init(summary.state == .failed ? "see below" : task.explanation.description),
            ])
        }
        let lines = table.render(width: style.width, color: style.usesColor).split(separator: "\n").map(String.init)
        let omitted = tasks.count - shown.count
        return lines + (omitted == 0 ? [] : ["and \(omitted.counted("more task")) (--verbose lists them)"])
    }

    /// An item for each task that needs the user's attention.
    var actionItems: [UserActionItem] {
        let skipped = tasks.map(\.summary).skippedEntries.map {
            UserActionItem.note("\($0.node) was skipped: \($0.reason)")
        }
        return tasks.compactMap(actionItem) + skipped
    }

    private func actionItem(for task: RunStatusReport.TaskEntry) -> UserActionItem? {
        let summary = task.summary
        let skip = commands.skip(summary.name)
        if let work = task.runningStep, work.mayHang || runState == .stopping {
            let command = commands.forSlowWork(on: summary.name, maySkip: work.isSilent && !task.isRequired)
            return .hanging(
                summary.label,
                activity: task.explanation.description,
                output: work.output,
                command: command
            )
        }
        guard summary.needsAttention else { return nil }
        let subject = summary.state == .failed ? "\(summary.label) needs attention" : summary.label
        let output = task.output ?? []
        let offersSkip = summary.role == nil && [.halted, .paused].contains(runState)
        return UserActionItem(
            summary: subject,
            cause: task.explanation.description,
            text: "\(subject): \(task.explanation.removingQuotes(of: output))",
            output: output,
            commands: [UserActionItem.Command(purpose: "see its history", text: commands.history(of: summary.name))]
                + (offersSkip
                    ? [UserActionItem.Command(purpose: "to resume without this task, first run", text: skip)] : []),
            isFailure: summary.state == .failed
        )
    }
}
