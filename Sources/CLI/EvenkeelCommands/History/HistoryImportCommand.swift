import ArgumentParser
import Foundation
import Operations
import Storage
import Support

struct HistoryImportCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "import",
        abstract: "Import a file from `evenkeel history export`, keeping existing records.",
        discussion: """
            Existing records are never modified, so it is safe to import the same file again.

              evenkeel history import customer-a.jsonl --state-dir ./customer-a

            Exit codes: 0 success, 1 failed (nothing was imported), 64 usage error.
            """
    )

    @Argument(help: "The exported file, or - for standard input.", completion: .file())
    var file: String

    @Option(
        name: .customLong("state-dir"),
        help: ArgumentHelp("The state directory to import into.", valueName: "dir"),
        completion: .directory
    )
    var state: String

    @Option(help: "Output format of the record counts: text or json.")
    var output: OutputFormat = .text

    func run() async throws {
        try await CommandErrorHandler.reporting {
            guard
                let data = try UserSpecifiedFileReader.contents(
                    of: file,
                    takesInput: true,
                    limit: UserSpecifiedFileReader.largeMaxBytes
                )
            else {
                throw CommandError("file \(file) not found; specify a file written by `evenkeel history export`")
            }
            let path = try StateFolder.journalPath(state: state, cluster: ClusterIdentity(""))
            var cluster: String?
            let text = try GzipFileDecompressor.decompressed(data, of: file)
            // Split only at LF and CRLF, because JSON strings can contain other Unicode line separators.
            let lines = String(decoding: text, as: UTF8.self).split { $0 == "\n" || $0 == "\r\n" }.lazy.map(String.init)
            let counts = try await HistoryImportExport.import(
                lines,
                journal: SQLiteJournal.open(path: path),
                drains: SQLiteJournal.open(path: StateFolder.manualDrainJournalPath(beside: path)),
                observations: HealthObservationDatabase.open(path: HealthObservationDatabase.path(beside: path)),
                check: { identity in
                    try StateFolder.requireIdentity(identity, of: state)
                    if let identity { cluster = identity }
                }
            )
            try StateFolder.claim(path, for: cluster)
            Console.printResult(
                output == .json
                    ? try PrintableJSON.text(of: counts)
                    : "import complete; \(state) now contains \(counts.summaryText)"
            )
        }
    }
}
