package import Availability
import ClusterModel
import FoundationEssentials
import GRDB
import Support

/// Stores what people wrote about outages, and the orchestrator. The retention of `evenkeel watch` deletes neither.
extension HealthObservationDatabase {
    /// Adds the entry. Unlike an observation, it is synced to the disk before the call returns.
    package func add(_ note: OutageNoteEntry) throws {
        try Self.mappingErrors(file) {
            try database.writeWithoutTransaction { db in
                try db.execute(sql: "PRAGMA synchronous = FULL")
                try Self.insert(note, db)
            }
        }
    }

    static func insert(_ note: OutageNoteEntry, _ db: Database) throws {
        try db.execute(
            sql: "INSERT OR IGNORE INTO notes (id, started, ended, body) VALUES (?, ?, ?, ?)",
            arguments: [note.id, note.from.milliseconds, note.to.milliseconds, try SQLiteJournal.text(note)]
        )
    }

    /// Returns the entries about outages that overlap `window`.
    static func notes(in window: TimeRange, _ db: Database, _ file: String) throws -> [OutageNoteEntry] {
        guard try db.tableExists("notes") else { return [] }
        let sql = "SELECT body FROM notes WHERE ended > ? AND started < ? ORDER BY id"
        let limits: StatementArguments = [window.start.milliseconds, window.end.milliseconds]
        return try String.fetchAll(db, sql: sql, arguments: limits).map { body in
            // A report must not leave out an exclusion without saying so.
            guard let note = OutageNoteEntry(json: body) else { throw HistoryDatabaseError.damaged(file: file) }
            return note
        }
    }

    package func save(_ orchestrator: Orchestrator) async throws {
        try await write { db in
            try db.execute(
                sql: "INSERT OR REPLACE INTO facts VALUES ('orchestrator', ?)",
                arguments: [orchestrator.rawValue]
            )
        }
    }

    static func orchestrator(_ db: Database) throws -> Orchestrator? {
        guard try db.tableExists("facts") else { return nil }
        let name = try String.fetchOne(db, sql: "SELECT value FROM facts WHERE name = 'orchestrator'")
        return name.flatMap(Orchestrator.init(rawValue:))
    }
}

extension OutageNoteEntry {
    init?(json: String) {
        guard let note = tryOrLog({ try JSONDecoder().decode(OutageNoteEntry.self, from: Data(json.utf8)) }) else {
            return nil
        }
        self = note
    }
}

extension HistoryImportExport {
    /// Writes the notes and the facts, and returns the number of notes.
    static func notes(_ db: Database, _ write: (String) throws -> Void) throws -> Int {
        guard try db.tableExists("notes") else { return 0 }
        for row in try Row.fetchAll(db, sql: "SELECT name, value FROM facts ORDER BY name") {
            try write(line("fact", ["name": row[0], "body": row[1]]))
        }
        let bodies = try String.fetchAll(db, sql: "SELECT body FROM notes ORDER BY started, id")
        for body in bodies { try write(line("note", ["body": body])) }
        return bodies.count
    }

    static func store(_ history: ExportedHistoryParser, notesIn db: Database) throws {
        for note in history.notes { try HealthObservationDatabase.insert(note, db) }
        for fact in history.facts {
            try db.execute(sql: "INSERT OR IGNORE INTO facts VALUES (?, ?)", arguments: [fact.name, fact.body])
        }
    }
}
