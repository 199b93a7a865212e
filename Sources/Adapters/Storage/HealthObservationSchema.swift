import GRDB

/// The SQLite schema of the observation file. Never change a migration that has been released.
enum HealthObservationSchema {
    /// `EVKO` in the file's header distinguishes these files from other SQLite files.
    private static let applicationID: Int32 = 0x4556_4B4F

    private static let first = "1 subjects, spans, observations"

    static var migrator: DatabaseMigrator {
        var migrator = DatabaseMigrator()
        migrator.registerMigration(first, migrate: createTables)
        migrator.registerMigration("2 probes, labels", migrate: createProbes)
        migrator.registerMigration("3 promises", migrate: createObjectives)
        migrator.registerMigration("4 causes, notes, facts", migrate: createCausesAndNotes)
        return migrator
    }

    /// True if the file has the first schema migration. That is enough for reading, so a reader does not migrate older
    /// files.
    static func isReadable(_ db: Database) throws -> Bool { try migrator.appliedIdentifiers(db).contains(first) }

    static func check(_ db: Database, file: String) throws {
        try migrator.check(db, applicationID: applicationID, file: file)
    }

    /// Creates the tables. Objects are stored by number, not by name, to save space. Rows are ordered by object and
    /// time, for fast queries.
    private static func createTables(_ db: Database) throws {
        try db.execute(
            sql: """
                PRAGMA application_id = \(applicationID);
                CREATE TABLE subjects (
                    id INTEGER PRIMARY KEY, kind TEXT NOT NULL, name TEXT NOT NULL, zone TEXT, UNIQUE (kind, name)
                );
                CREATE TABLE selections (
                    budget INTEGER NOT NULL REFERENCES subjects, workload TEXT NOT NULL, PRIMARY KEY (budget, workload)
                ) WITHOUT ROWID;
                CREATE TABLE spans (id INTEGER PRIMARY KEY, started INTEGER NOT NULL, ended INTEGER NOT NULL);
                CREATE TABLE observations (
                    subject INTEGER NOT NULL REFERENCES subjects, at INTEGER NOT NULL, healthy INTEGER NOT NULL,
                    wanted INTEGER NOT NULL, PRIMARY KEY (subject, at)
                ) WITHOUT ROWID;
                """
        )
    }

    /// Creates the tables for the causes that the cluster showed, the notes of people, and facts about the cluster.
    private static func createCausesAndNotes(_ db: Database) throws {
        try db.execute(sql: HealthObservationDatabase.causesTable)
        try db.execute(
            sql: """
                CREATE TABLE notes (
                    id TEXT NOT NULL PRIMARY KEY, started INTEGER NOT NULL, ended INTEGER NOT NULL, body TEXT NOT NULL
                );
                CREATE TABLE facts (name TEXT PRIMARY KEY, value TEXT NOT NULL) WITHOUT ROWID;
                """
        )
    }

    /// Creates the table for the service level objectives. The table has one row, which holds all objectives in the
    /// format of the settings file.
    private static func createObjectives(_ db: Database) throws {
        try db.execute(
            sql:
                "CREATE TABLE promises (id INTEGER PRIMARY KEY CHECK (id = 1), at INTEGER NOT NULL, text TEXT NOT NULL)"
        )
    }

    /// Creates the tables for availability probes. A row is added at each up/down change and every five minutes, so
    /// frequent probing needs no extra space.
    private static func createProbes(_ db: Database) throws {
        try db.execute(
            sql: """
                CREATE TABLE probes (
                    id INTEGER PRIMARY KEY, workload TEXT NOT NULL, name TEXT NOT NULL, source TEXT NOT NULL,
                    interval INTEGER NOT NULL, started INTEGER NOT NULL
                );
                CREATE TABLE probe_spans (
                    session INTEGER NOT NULL REFERENCES probes, started INTEGER NOT NULL, ended INTEGER NOT NULL,
                    up INTEGER NOT NULL, lead INTEGER NOT NULL, PRIMARY KEY (session, started)
                ) WITHOUT ROWID;
                CREATE TABLE probe_looks (
                    session INTEGER NOT NULL REFERENCES probes, started INTEGER NOT NULL, ended INTEGER NOT NULL,
                    good INTEGER NOT NULL, failed INTEGER NOT NULL, missed INTEGER NOT NULL, latency TEXT NOT NULL,
                    PRIMARY KEY (session, started)
                ) WITHOUT ROWID;
                CREATE TABLE labels (workload TEXT PRIMARY KEY, labels TEXT NOT NULL) WITHOUT ROWID;
                """
        )
    }
}
