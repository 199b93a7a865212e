import ArgumentParser
import Foundation
import Storage

struct HistoryExportCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "export",
        abstract: "Writes everything that was recorded as JSON Lines, to carry it out of a closed site.",
        discussion: """
            The export contains runs with all their entries, samples, and what `evenkeel watch` observed. It may \
            contain the output of steps: protect it like the state folder.

              evenkeel history export --state-dir /var/lib/evenkeel/site-a > site-a.jsonl

            Exit codes: 0 done, 1 failed, 64 wrong usage.
            """
    )

    @Option(
        name: .customLong("state-dir"),
        help: ArgumentHelp("The folder that runs are recorded in.", valueName: "folder"),
        completion: .directory
    )
    var state: String?

    @Option(help: "The cluster's name, if runs on several clusters are recorded.")
    var clusterName: String?

    func run() async throws {
        try await CommandErrorHandler.reporting {
            let file = try StateFolder.existingJournalPath(state: state, cluster: clusterName)
            let journal =
                FileManager.default.fileExists(atPath: file) ? try SQLiteJournal.openForReading(path: file) : nil
            let observations = try HealthObservationDatabase.openForReading(
                path: HealthObservationDatabase.path(beside: file)
            )
            if journal == nil, observations == nil {
                throw CommandError("nothing is recorded beside \(file): name another folder with --state-dir")
            }
            let counts = try await HistoryImportExport.export(
                journal: journal,
                observations: observations,
                cluster: StateFolder.identity(of: StateFolder.folder(of: file))
            ) { Console.writeOutput($0 + "\n") }
            Console.printNote("evenkeel: exported \(counts.summaryText)")
        }
    }
}

extension HistoryImportExport.Counts {
    var summaryText: String {
        "\(runs) \(runs == 1 ? "run" : "runs"), \(entries) \(entries == 1 ? "entry" : "entries"), "
            + "\(samples) \(samples == 1 ? "sample" : "samples") and "
            + "\(observations) \(observations == 1 ? "observation" : "observations")"
    }
}
