import FoundationEssentials
import GRDB
import Storage
import Testing

struct JournalOpenErrorTests {
    private let site = TemporaryStateFolder()

    /// Expects that opening the file fails with this error, both for reading and for writing.
    private func expectOpenError(_ error: HistoryDatabaseError, sourceLocation: SourceLocation = #_sourceLocation) {
        #expect(throws: error, sourceLocation: sourceLocation) { try site.read() }
        #expect(throws: error, sourceLocation: sourceLocation) { try site.open() }
        #expect(!error.description.contains("\n"), sourceLocation: sourceLocation)
    }

    @Test func `the error for a missing file says how to create one`() {
        let error = #expect(throws: HistoryDatabaseError.self) { try site.read() }
        let line = "no runs are recorded in \(site.file); start a run, or use a different --state-dir"
        #expect(error?.description == line)
        #expect(!FileManager.default.fileExists(atPath: site.file))
    }

    @Test(arguments: [nil, "CREATE TABLE grdb_migrations (identifier TEXT PRIMARY KEY)"])
    func `an empty or half-initialized file has no runs, and can be written`(made: String?) async throws {
        try Data().write(to: URL(filePath: site.file))
        if let made { try site.execute(made) }
        #expect(throws: HistoryDatabaseError.noRuns(file: site.file)) { try site.read() }
        #expect(try await site.open().runs().isEmpty)
    }

    @Test func `a newer schema is refused in one line`() throws {
        try site.open().close()
        try site.execute("INSERT INTO grdb_migrations VALUES ('3 from the future')")
        expectOpenError(.newerSchema(file: site.file))
        let line = "x was written by a newer version of Evenkeel; upgrade Evenkeel, or use a different --state-dir"
        #expect(HistoryDatabaseError.newerSchema(file: "x").description == line)
    }

    @Test func `another program's SQLite file is refused and left alone`() throws {
        try site.execute("CREATE TABLE runs (id TEXT)")
        expectOpenError(.foreignFile(file: site.file))
        let queue = try DatabaseQueue(path: site.file)
        #expect(try queue.read { try String.fetchAll($0, sql: "SELECT name FROM sqlite_master") } == ["runs"])
    }

    @Test func `a file that is not an SQLite file gives a one-line error`() throws {
        try Data(String(repeating: "not a database\n", count: 100).utf8).write(to: URL(filePath: site.file))
        expectOpenError(.damaged(file: site.file))
    }

    @Test func `a folder that cannot be created gives an error with the path`() throws {
        try Data().write(to: URL(filePath: site.folder + "/file"))
        let file = site.folder + "/file/state.db"
        let error = try #require(throws: HistoryDatabaseError.self) { try SQLiteJournal.open(path: file) }
        if case .cannotOpen(file, _) = error {} else { Issue.record(error) }
    }
}
