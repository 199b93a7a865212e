import Operations
import Reporting
import Rollout

/// Tells the user about a node or a task, with the commands that can help.
struct UserActionItem {
    struct Command {
        var purpose: String
        var text: String
    }

    /// The words that stay if the item has only one line, such as `worker-9 failed`.
    var summary: String
    /// What has happened. The item's single line has as much of it as fits.
    var cause: String
    /// The full message.
    var text: String
    /// The last lines that a playbook step has printed.
    var output: [String] = []
    /// The most useful command first. An item without commands only informs.
    var commands: [Command] = []

    /// True if `cause` is the reason for a failure.
    var isFailure = false

    private static let minCauseWidth = 12

    fileprivate func allLines(_ style: TextLayoutOptions) -> [String] {
        TextWrapper.lines(text, width: style.textWidth, rest: "    ") + style.quoted(output)
            + commands.flatMap { command -> [String] in
                let line = "    \(command.purpose):  \(command.text)"
                return TerminalText.width(line) <= style.width
                    ? [line] : ["    \(command.purpose):", "      \(command.text)"]
            }
    }

    /// The command is never cut, because the user must be able to copy it.
    fileprivate func singleLine(_ style: TextLayoutOptions) -> String {
        let command = commands.first.map { "  \($0.text)" } ?? ""
        let room = style.width - TerminalText.width("\(summary): \(command)")
        let shownCause =
            room < Self.minCauseWidth ? "" : " " + TerminalText.truncated(TerminalText.sanitized(cause), to: room)
        return "\(TerminalText.sanitized(summary)):\(shownCause)\(command)"
    }
}

extension UserActionItem {
    static func note(_ text: String) -> UserActionItem { UserActionItem(summary: text, cause: "", text: text) }

    /// An item for a node or a task whose work takes far too long.
    ///
    /// - Parameter output: the last lines of its step. `activity` usually ends with the very last one.
    static func hanging(_ name: String, activity: String, output: [String], command: Command) -> UserActionItem {
        UserActionItem(
            summary: "\(name) may be stuck",
            cause: activity,
            text: "\(name) may be stuck: \(activity)",
            output: output.last.map(activity.hasSuffix) == true ? output.dropLast() : output,
            commands: [command]
        )
    }
}

extension SuggestedCommands {
    /// The command for work that takes long. A skip helps only if the run can do without the work, and it is silent.
    func forSlowWork(on name: String, maySkip: Bool) -> UserActionItem.Command {
        maySkip
            ? UserActionItem.Command(purpose: "stop and skip it", text: skip(name))
            : UserActionItem.Command(purpose: "details", text: logs(of: name))
    }
}

extension [UserActionItem] {
    var needsUser: Bool { contains { !$0.commands.isEmpty } }

    /// Renders the items in `maxRows` terminal rows, if possible.
    ///
    /// Each item with a command always gets its own line. If rows are left, these items are shown in full, and then
    /// the items that only inform.
    ///
    /// - Parameter showsEachCause: true to show the cause of each failure once in full, even beyond `maxRows`.
    func lines(_ style: TextLayoutOptions, maxRows: Int, showsEachCause: Bool = false) -> [String] {
        let (notes, actions) = (filter(\.commands.isEmpty), filter { !$0.commands.isEmpty })
        if style.isVerbose { return (notes + actions).flatMap { $0.allLines(style) } }
        var causes: Set<String> = []
        var shown = actions.map { item in
            let line = item.singleLine(style)
            guard showsEachCause, item.isFailure, causes.insert(item.cause).inserted, !line.contains(item.cause) else {
                return [line]
            }
            return [line] + style.quoted([item.cause])
        }
        var free = maxRows - style.rows(of: shown.flatMap { $0 }) - (notes.isEmpty ? 0 : 1)
        for (index, item) in actions.enumerated() {
            let full = item.allLines(style)
            let extra = style.rows(of: full) - style.rows(of: shown[index])
            if extra <= free { (shown[index], free) = (full, free - extra) }
        }
        var noteLines: [String] = []
        for (index, note) in notes.enumerated() {
            let full = note.allLines(style)
            // The last note may use the row that was kept for the number of omitted notes.
            guard full.count <= free + (index == notes.count - 1 ? 1 : 0) else {
                noteLines.append(
                    "notes on skipped or cordoned nodes: \(notes.count - index) not shown (--verbose lists them)"
                )
                break
            }
            noteLines += full
            free -= full.count
        }
        return noteLines + shown.flatMap { $0 }
    }
}

extension TextLayoutOptions {
    /// The number of terminal rows that these lines take. The terminal wraps a line that is too long.
    func rows(of lines: [String]) -> Int {
        lines.reduce(0) { $0 + max(1, (TerminalText.width($1) + width - 1) / width) }
    }

    /// Formats the output lines of a playbook step as a quotation.
    fileprivate func quoted(_ output: [String]) -> [String] {
        output.flatMap { line -> [String] in
            let text = PlaybookStepResult.shortened(TerminalText.sanitized(line)[...])
            if TerminalText.width(text) <= textWidth - 6 { return ["    | \(text)"] }
            return TextWrapper.lines(text, width: textWidth, first: "    | ", rest: "    |   ")
        }
    }
}
