import ArgumentParser
import Operations
import Rollout
import Support

struct HistoryCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "history",
        abstract: "List the runs and drains recorded on this host, or show the history of a run, drain or node.",
        discussion: """
              evenkeel history
              evenkeel history show worker-3
              evenkeel history show run-20260731090000-3fa9c1 --output json
            """,
        subcommands: [
            HistoryListCommand.self, HistoryShowCommand.self, HistoryNoteCommand.self, HistoryExportCommand.self,
            HistoryImportCommand.self,
        ],
        defaultSubcommand: HistoryListCommand.self
    )
}

struct HistoryListCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "list",
        abstract: "List runs and drains, newest first, with their status, plan and who started them.",
        discussion: """
              evenkeel history list --output json
            """
    )

    @OptionGroup var records: JournalLocationOptions

    @Option(help: "Output format: text or json.")
    var output: OutputFormat = .text

    func run() async throws {
        try await CommandErrorHandler.reporting {
            var histories: [RunHistory] = []
            for journal in try records.location.journals() { histories += try await RunHistory.all(in: journal) }
            let list = RecordedRunList(histories)
            switch output {
            case .json: Console.printResult(try PrintableJSON.text(of: list.entries))
            case .text:
                var style = TextLayoutOptions.forTerminal(
                    since: histories.map(\.record.startedAt).min() ?? MonotonicWallClock().now
                )
                // If the output goes to a file and not to a terminal, make the table wide enough for all its columns.
                if Console.screenHeight == nil { style.width = 200 }
                Console.printStyled(list.text(style))
            }
        }
    }
}
