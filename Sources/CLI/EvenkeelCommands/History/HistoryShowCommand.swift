import ArgumentParser
import Operations
import PlanModel
import Rollout
import Storage
import Support

struct HistoryShowCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "show",
        abstract: """
            Show the history of a node or run, including who started each run, when and from where, the plan, and \
            every step.
            """,
        discussion: """
            For a node, shows all runs recorded on this host, or only the one specified with --run.

              evenkeel history show worker-3
              evenkeel history show run-20260731090000-3fa9c1 --output json
            """
    )

    @Argument(help: "A node name or a run ID.")
    var subject: String

    @OptionGroup var records: JournalLocationOptions

    @Option(name: .customLong("run"), help: "For a node: show only this run.")
    var runID: String?

    @Option(help: "Output format: text or json.")
    var output: OutputFormat = .text

    func run() async throws {
        try await CommandErrorHandler.reporting {
            let journals = try records.location.journals()
            var histories: [RunHistory] = []
            for journal in journals { histories += try await RunHistory.all(in: journal) }
            let isRun = histories.contains { $0.record.id == subject }
            let logs = histories.sorted { $0.record.startedAt < $1.record.startedAt }.filter { history in
                if isRun { return history.record.id == subject }
                let isTask = history.plan.tasks.contains { $0.name == subject }
                let isKnown = isTask || history.recorded.nodes[subject] != nil
                return (runID == nil || history.record.id == runID) && isKnown
            }.map { RunEventLog($0, of: isRun ? nil : subject) }
            if logs.isEmpty {
                throw CommandError(
                    """
                    \(journals[0].file) has no record of a run or node named \u{201C}\(subject)\u{201D}; list the \
                    recorded runs with `evenkeel history`
                    """
                )
            }
            switch output {
            case .json: Console.printResult(try PrintableJSON.text(of: logs))
            case .text:
                let clock = ZonedTimeFormatter.system(
                    from: histories.map(\.record.startedAt).min() ?? MonotonicWallClock().now
                )
                Console.printResult(logs.map { $0.text(clock) }.joined(separator: "\n\n"))
            }
        }
    }
}
