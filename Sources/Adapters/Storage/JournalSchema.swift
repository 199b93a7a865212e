import GRDB

/// The SQLite schema of the journal, with its migrations. Never change a migration that has been released.
enum JournalSchema {
    /// `EVKL` in the file's header distinguishes these files from other SQLite files.
    private static let applicationID: Int32 = 0x4556_4B4C

    static var migrator: DatabaseMigrator {
        var migrator = DatabaseMigrator()
        migrator.registerMigration("1 runs, intents, events, samples", migrate: createTables)
        migrator.registerMigration("2 seals of events", migrate: addChecksums)
        migrator.registerMigration("3 terms of runs", migrate: createOwnerships)
        return migrator
    }

    /// Rejects files of other programs and of newer releases.
    static func check(_ db: Database, file: String) throws {
        try migrator.check(db, applicationID: applicationID, file: file)
    }

    /// Adds the checksum column. Entries of older releases have no checksum.
    private static func addChecksums(_ db: Database) throws {
        try db.execute(sql: "ALTER TABLE events ADD COLUMN seal INTEGER")
    }

    /// Creates the tables that record which computer executed a run, and when.
    ///
    /// Each start or takeover adds a row. A separate counter counts these rows, so a deleted run can be detected.
    private static func createOwnerships(_ db: Database) throws {
        try db.execute(
            sql: """
                CREATE TABLE records (
                    id TEXT NOT NULL PRIMARY KEY, terms INTEGER NOT NULL, is_own INTEGER NOT NULL
                ) WITHOUT ROWID;
                INSERT INTO records VALUES (lower(hex(randomblob(8))), (SELECT count(*) FROM runs), 1);
                CREATE TABLE terms (
                    id TEXT NOT NULL PRIMARY KEY, run TEXT NOT NULL, key TEXT NOT NULL UNIQUE,
                    adopted INTEGER NOT NULL, adopted_at INTEGER, adopted_from TEXT
                ) WITHOUT ROWID;
                INSERT INTO terms SELECT (SELECT id FROM records) || '/' || row_number() OVER (ORDER BY started_at, id),
                    id, id, 0, NULL, NULL FROM runs;
                """
        )
    }

    /// Creates the tables. A run's upcoming actions and its events share one sequence of numbers, so that their order
    /// is known.
    private static func createTables(_ db: Database) throws {
        try db.execute(
            sql: """
                PRAGMA application_id = \(applicationID);
                CREATE TABLE runs (
                    id TEXT NOT NULL PRIMARY KEY, started_at INTEGER NOT NULL, started_by TEXT NOT NULL,
                    cluster TEXT NOT NULL, plan TEXT NOT NULL
                ) WITHOUT ROWID;
                CREATE TABLE intents (
                    run TEXT NOT NULL REFERENCES runs, sequence INTEGER NOT NULL, at INTEGER NOT NULL,
                    effect TEXT NOT NULL, PRIMARY KEY (run, sequence)
                ) WITHOUT ROWID;
                CREATE TABLE events (
                    run TEXT NOT NULL REFERENCES runs, sequence INTEGER NOT NULL, at INTEGER NOT NULL,
                    kind TEXT NOT NULL, node TEXT, event TEXT NOT NULL, PRIMARY KEY (run, sequence)
                ) WITHOUT ROWID;
                CREATE TABLE samples (
                    sequence INTEGER PRIMARY KEY, run TEXT NOT NULL REFERENCES runs, at INTEGER NOT NULL,
                    kind TEXT NOT NULL, subject TEXT NOT NULL, healthy INTEGER NOT NULL, wanted INTEGER NOT NULL,
                    workloads TEXT NOT NULL, observed INTEGER NOT NULL
                );
                CREATE INDEX samples_by_run ON samples (run, sequence);
                """
        )
    }
}
