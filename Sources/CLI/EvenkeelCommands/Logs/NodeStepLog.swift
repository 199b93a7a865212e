import ClusterModel
import Execution
import PlanModel
import Reporting
import Rollout
import Storage

/// Turns the events of a run into the output of one node's playbook steps. No line is returned twice, so the log can be
/// followed while a step is running.
struct NodeStepLog {
    /// The name of a node, a machine or a step that runs once.
    private let name: String
    private let clock: ZonedTimeFormatter
    /// For each step that has not ended: the last lines that were returned.
    private var returnedLines: [String: [String]] = [:]
    private var lastStepEnd = Instant(milliseconds: 0)
    private let folder: StepLogFolder?
    private var shownFiles: Set<String> = []

    init(of name: String, clock: ZonedTimeFormatter, folder: StepLogFolder? = nil) {
        (self.name, self.clock, self.folder) = (name, clock, folder)
    }

    /// The paths of the node's logs that were not returned whole, such as that of a step which still runs.
    var otherFiles: [String] {
        guard let folder else { return [] }
        return folder.files(of: name).filter { !shownFiles.contains($0) }.map { "\(folder.path)/\($0)" }
    }

    /// Returns the lines for the next event of the run.
    mutating func lines(for entry: TimestampedRunEvent) -> [String] {
        guard entry.event.node ?? entry.event.task?.name == name else { return [] }
        switch entry.event {
        case .stepFinished(_, _, let result), .undone(_, _, let result), .taskStepFinished(_, _, let result):
            return lines(for: result, at: entry.at)
        case .prepared(_, let results): return results.flatMap { lines(for: $0, at: entry.at) }
        case .stepRetried(_, let step, let attempt, let attempts, let reason):
            return [
                line(
                    "step \u{201C}\(step)\u{201D} failed on attempt \(attempt) of \(attempts) (\(reason)); retrying",
                    at: entry.at
                )
            ]
        case .rebooting, .taskRebooting: return [line("reboots", at: entry.at)]
        case .nodeFailed(_, _, let reason), .taskFailed(_, let reason): return [line("FAILED: \(reason)", at: entry.at)]
        case .skipped(_, let reason, _), .taskSkipped(_, let reason): return [line("skipped: \(reason)", at: entry.at)]
        default: return []
        }
    }

    /// Returns the new lines of a step that is still running.
    mutating func lines(for running: RunningStepOutput) -> [String] {
        // The file of the running steps can be a second older than the journal.
        running.since < lastStepEnd ? [] : newLines(of: running.name, in: running.text)
    }

    private mutating func lines(for result: PlaybookStepResult, at instant: Instant) -> [String] {
        var text = result.output
        if returnedLines[result.name] == nil, let file = result.logFile, let whole = folder?.text(of: file) {
            text = whole
            shownFiles.insert(file)
        }
        let output = newLines(of: result.name, in: text)
        (returnedLines[result.name], lastStepEnd) = (nil, instant)
        let outcome =
            switch result.outcome {
            case .done where result.isNeededScript: "yes, the node needs maintenance"
            case .done: result.bootID.map { "done; new boot ID \($0)" } ?? "done"
            case .alreadyDone: "nothing to do"
            case .failed: result.failure?.description ?? "failed"
            }
        return output + [line("\(result.name): \(outcome)", at: instant)]
    }

    /// The journal keeps only the end of a long output. So `text` might begin in the middle of the returned lines.
    private mutating func newLines(of step: String, in text: String) -> [String] {
        let (old, new) = (returnedLines[step, default: []], text.split(whereSeparator: \.isNewline).map(String.init))
        if new.isEmpty { return [] }
        returnedLines[step] = new
        let known = (0...min(old.count, new.count)).reversed().first { count in
            guard count > 0 else { return true }
            // The first line of a shortened output might lack its beginning.
            return old[old.count - count].hasSuffix(new[0]) && old.suffix(count - 1).elementsEqual(new[1..<count])
        }
        return new.dropFirst(known ?? 0).map { TerminalText.sanitized("\(step) | \($0)") }
    }

    private func line(_ text: String, at instant: Instant) -> String {
        "\(clock.time(instant))  \(TerminalText.sanitized(text))"
    }
}
