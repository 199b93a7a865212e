import FoundationEssentials
import GRDB
import Support

/// The record of runs in one SQLite file, which several processes may read while one writes.
///
/// Runs, intents and events are synced to the disk before a call returns. Samples are written at once, so that they
/// outlive the process, but are synced with the next event: a loss of power may cost the last of them.
///
/// On a full disk a reserve of 1 MiB takes what is still to be written; see ``isShortOfRoom``.
package final class SQLiteJournal: Sendable {
    package let file: String
    let database: any DatabaseWriter
    /// Nil where nothing is written.
    private let reserve: JournalDiskSpaceReserveFile?

    private init(file: String, database: any DatabaseWriter, reserve: JournalDiskSpaceReserveFile? = nil) {
        self.file = file
        self.database = database
        self.reserve = reserve
    }

    var isReadOnly: Bool { reserve == nil }

    /// Opens the file for writing; makes it, and its folder, where they are missing.
    package static func open(path: String) throws(HistoryError) -> SQLiteJournal {
        try StateFile.prepare(path)
        let reserve = JournalDiskSpaceReserveFile(for: path)
        return try mappingErrors(path) {
            do {
                return try open(path, reserve)
            } catch let error as DatabaseError where error.mayBeDiskFull && reserve.release() {
                DebugLog.dropped(error)
                return try open(path, reserve)
            }
        }
    }

    private static func open(_ path: String, _ reserve: JournalDiskSpaceReserveFile) throws -> SQLiteJournal {
        let pool = try DatabasePool(path: path, configuration: configuration())
        try pool.writeWithoutTransaction { db in
            try JournalSchema.check(db, file: path)
            try db.execute(sql: "PRAGMA synchronous = FULL")
        }
        try JournalSchema.migrator.migrate(pool)
        // A damaged page is better known before the first cordon than amid a wave.
        // On the writing connection: one that only reads would keep the log from being merged at the end.
        let verdict = try pool.writeWithoutTransaction { try String.fetchOne($0, sql: "PRAGMA quick_check(1)") }
        guard verdict == "ok" else { throw HistoryError.damaged(file: path) }
        reserve.fill()
        return SQLiteJournal(file: path, database: pool, reserve: reserve)
    }

    /// Opens the file for reading, and changes nothing in it; a missing one is an error.
    ///
    /// One of an earlier release is read from a copy in memory that has the tables of this one.
    package static func openForReading(path: String) throws(HistoryError) -> SQLiteJournal {
        guard StateFile.exists(path) else { throw .noRuns(file: path) }
        return try mappingErrors(path) {
            let queue = try ReadOnlySQLite.open(path, configuration())
            let isReady = try queue.read { db in
                try JournalSchema.check(db, file: path)
                if try JournalSchema.migrator.hasCompletedMigrations(db) { return true }
                // A process that died early has left a file without runs.
                guard try db.tableExists("runs") else { throw HistoryError.noRuns(file: path) }
                return false
            }
            if isReady { return SQLiteJournal(file: path, database: queue) }
            let copy = try ReadOnlySQLite.copy(queue, configuration())
            try JournalSchema.migrator.migrate(copy)
            return SQLiteJournal(file: path, database: copy)
        }
    }

    /// Ends the use of the file; what was recorded is in it whether this is called or not.
    package func close() throws(HistoryError) {
        try Self.mappingErrors(file) { try database.close() }
    }

    /// Whether any run was ever written down.
    var hasRuns: Bool {
        get throws { try database.read { try Bool.fetchOne($0, sql: "SELECT EXISTS (SELECT 1 FROM runs)") == true } }
    }

    private static func configuration() -> Configuration {
        var configuration = Configuration()
        configuration.busyMode = .timeout(5)
        configuration.label = "evenkeel.history"
        return configuration
    }
}

// MARK: - Access with errors in our words

extension SQLiteJournal {
    /// Writes in one synced transaction. What has happened is written down even when the caller has been cancelled since.
    func write(_ body: @escaping @Sendable (Database) throws -> Void) async throws {
        try await Task {
            try await perform { db in
                try db.inTransaction {
                    try body(db)
                    return .commit
                }
            }
        }.value
    }

    /// Writes in one transaction that the next synced one takes along to the disk.
    func writeUnsynced(_ body: @escaping @Sendable (Database) throws -> Void) async throws {
        try await perform { db in
            try db.execute(sql: "PRAGMA synchronous = NORMAL")
            defer { tryOrLog { try db.execute(sql: "PRAGMA synchronous = FULL") } }
            try db.inTransaction {
                try body(db)
                return .commit
            }
        }
    }

    /// Writes once more with the room of the reserve where the disk is full.
    private func perform(_ transaction: @escaping @Sendable (Database) throws -> Void) async throws {
        do {
            try await database.writeWithoutTransaction { [reserve] db in
                do {
                    try transaction(db)
                } catch let error as DatabaseError where error.mayBeDiskFull && reserve?.release() == true {
                    DebugLog.dropped(error)
                    try Self.limitLogGrowth(db)
                    try transaction(db)
                }
                if let reserve, reserve.isSpent { reserve.fill() }
            }
        } catch let error as DatabaseError {
            throw HistoryError(error, file: file)
        }
    }

    /// Merges the log early from now on, so that it is written over in place of growing.
    private static func limitLogGrowth(_ db: Database) throws {
        try db.execute(sql: "PRAGMA wal_autocheckpoint = 16")
        // It fails where another process reads, or the file would grow: the next one may do better.
        tryOrLog { try db.execute(sql: "PRAGMA wal_checkpoint(PASSIVE)") }
    }

    /// Whether the disk has no room for the reserve. What happens next still fits, but no long work.
    package var isLowOnSpace: Bool { reserve?.isSpent ?? false }

    func read<Value: Sendable>(_ body: @escaping @Sendable (Database) throws -> Value) async throws -> Value {
        do {
            return try await database.read(body)
        } catch let error as DatabaseError {
            throw HistoryError(error, file: file)
        }
    }

    private static func mappingErrors<Value>(_ file: String, _ body: () throws -> Value) throws(HistoryError) -> Value {
        do {
            return try body()
        } catch let error as HistoryError {
            throw error
        } catch let error as DatabaseError {
            throw HistoryError(error, file: file)
        } catch {
            throw .cannotOpen(file: file, reason: "\(error)")
        }
    }
}
