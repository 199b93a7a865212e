import ArgumentParser
import Operations
import Storage

struct HistoryExportCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "export",
        abstract: "Export all records as JSON Lines, for transfer out of an air-gapped site.",
        discussion: """
            The export contains runs, drains, incident notes, and observations from `evenkeel watch`. It may include \
            the output of playbook steps, so protect it as you would the state directory.

              evenkeel history export --state-dir /var/lib/evenkeel/site-a > site-a.jsonl

            Exit codes: 0 success, 1 failed, 64 usage error.
            """
    )

    @OptionGroup var records: JournalLocationOptions

    func run() async throws {
        try await CommandErrorHandler.reporting {
            let file = try records.location.file()
            let journal = try SQLiteJournal.openIfPresent(path: file)
            let drains = try SQLiteJournal.openIfPresent(path: StateFolder.manualDrainJournalPath(beside: file))
            let observations = try HealthObservationDatabase.openForReading(
                path: HealthObservationDatabase.path(beside: file)
            )
            if journal == nil, drains == nil, observations == nil {
                throw CommandError(
                    "no history to export because \(file) does not exist; specify another directory with --state-dir"
                )
            }
            let counts = try await HistoryImportExport.export(
                journal: journal,
                drains: drains,
                observations: observations,
                cluster: StateFolder.identity(of: StateFolder.folder(of: file)),
                release: ProgramVersion.version
            ) { Console.writeOutput($0 + "\n") }
            Console.printNote("evenkeel: exported \(counts.summaryText)")
        }
    }
}

extension HistoryImportExport.Counts {
    var summaryText: String {
        let text = { (count: Int, one: String, several: String) in "\(count) \(count == 1 ? one : several)" }
        var parts = [text(runs, "run", "runs")]
        if drains > 0 { parts.append(text(drains, "drain", "drains")) }
        if notes > 0 { parts.append(text(notes, "note", "notes")) }
        parts += [text(entries, "entry", "entries"), text(samples, "sample", "samples")]
        return parts.joined(separator: ", ") + " and " + text(observations, "observation", "observations")
    }
}
