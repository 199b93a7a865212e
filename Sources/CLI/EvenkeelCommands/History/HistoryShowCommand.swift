import ArgumentParser
import Rollout
import Storage
import Support

struct HistoryShowCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "show",
        abstract:
            "Shows what happened to a node, or in a run: who, when, from where, with which plan, and each step.",
        discussion: """
            For a node, it shows all runs recorded on this machine, or only the one that --run names.

              evenkeel history show worker-3
              evenkeel history show run-20260731090000-3fa9c1 --output json
            """
    )

    @Argument(help: "A node name or a run ID.")
    var subject: String

    @OptionGroup var records: JournalLocationOptions

    @Option(name: .customLong("run"), help: "For a node: show only this run.")
    var runID: String?

    @Option(help: "text or json.")
    var output: OutputFormat = .text

    func run() async throws {
        try await CommandErrorHandler.reporting {
            let journals = try records.place.journals()
            var stories: [RunHistory] = []
            for journal in journals { stories += try await RunHistory.all(in: journal) }
            let isRun = stories.contains { $0.record.id == subject }
            let chapters = stories.sorted { $0.record.startedAt < $1.record.startedAt }.filter { story in
                if isRun { return story.record.id == subject }
                return (runID == nil || story.record.id == runID) && story.rollout.nodes[subject] != nil
            }.map { RunEventLog($0, of: isRun ? nil : subject) }
            if chapters.isEmpty {
                throw CommandError("\(journals[0].file): knows no run and no node \(subject): see `evenkeel history`")
            }
            switch output {
            case .json: Console.result(try Console.json(chapters))
            case .text:
                let clock = ZonedTimeFormatter.system(
                    from: stories.map(\.record.startedAt).min() ?? MonotonicWallClock().now
                )
                Console.result(chapters.map { $0.text(clock) }.joined(separator: "\n\n"))
            }
        }
    }
}
