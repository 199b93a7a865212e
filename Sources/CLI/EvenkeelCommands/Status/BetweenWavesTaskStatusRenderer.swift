import ClusterModel
import Reporting

/// Renders the status of the work between waves: one-time playbook steps, and machines without a Node object.
struct BetweenWavesTaskStatusRenderer {
    let tasks: [RunStatusReport.TaskEntry]
    let runState: RunHistory.RunLifecycleState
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
            .left("TASK", mayShrink: true), .left("STATE"), .right("TOOK"), .left("WHAT HAPPENS", mayShrink: true),
        ])
        for task in shown {
            let summary = task.summary
            let time = summary.startedAt == nil ? "-" : DurationFormatter.text(.seconds(summary.seconds.rounded(.down)))
            table.add([
                .init(summary.label), .init(summary.state.label, summary.state.style), .init(time),
                .init(summary.state == .failed ? "see below" : task.explanation),
            ])
        }
        let lines = table.render(width: style.width, color: style.usesColor).split(separator: "\n").map(String.init)
        let omitted = tasks.count - shown.count
        return lines + (omitted == 0 ? [] : ["and \(omitted.counted("more task")) (--verbose lists them)"])
    }

    /// The lines about each task that needs the user's attention.
    var actionItems: [[String]] {
        let skipped = tasks.map(\.summary).skippedEntries.map { wrapped("\($0.node) was skipped: \($0.reason)") }
        return tasks.compactMap(actionItem) + skipped
    }

    private func actionItem(for task: RunStatusReport.TaskEntry) -> [String]? {
        let summary = task.summary
        let skip = commands.skip(summary.name)
        if let work = task.runningStep, work.isSlow || runState == .stopping {
            return wrapped("\(summary.label) is still at work: \(task.explanation)")
                + style.quoted(work.output.dropLast()) + ["    end the step, and continue without it:  \(skip)"]
        }
        guard summary.needsAttention else { return nil }
        let subject = summary.state == .failed ? "\(summary.label) needs you:" : "\(summary.label):"
        let output = task.output ?? []
        // Remove the step's last output line from the failure message. The output is printed separately below.
        let why = output.last.map { task.explanation.replacing(": \($0)", with: "") } ?? task.explanation
        let offersSkip = summary.role == nil && [.halted, .paused].contains(runState)
        return wrapped("\(subject) \(why)") + style.quoted(output)
            + ["    see its history:  \(commands.history(of: summary.name))"]
            + (offersSkip ? ["    to resume without it, first run:  \(skip)"] : [])
    }

    private func wrapped(_ text: String) -> [String] { TextWrapper.lines(text, width: style.textWidth, rest: "    ") }
}

extension TextLayoutOptions {
    /// Formats the output lines of a playbook step as a quotation.
    func quoted(_ output: [String]) -> [String] {
        output.map { "    | \(TerminalText.truncated(TerminalText.sanitized($0), to: textWidth - 6))" }
    }
}
