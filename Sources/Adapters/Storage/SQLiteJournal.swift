import FoundationEssentials
import GRDB
import Support

/// The journal of runs in one SQLite file. Several processes may read it while one writes.
///
/// Each write is synced to disk before the call returns. Health samples are the exception: they survive a crash, but a
/// power loss might lose the latest ones.
///
/// 1 MiB is reserved for when the disk is full; see ``isLowOnSpace``.
package final class SQLiteJournal: Sendable {
    package let file: String
    let database: any DatabaseWriter
    /// The reserved disk space. Nil if the journal is read-only.
    private let reserve: ReservedDiskSpace?

    private init(file: String, database: any DatabaseWriter, reserve: ReservedDiskSpace? = nil) {
        self.file = file
        self.database = database
        self.reserve = reserve
    }

    var isReadOnly: Bool { reserve == nil }

    /// Opens the file for writing. Creates the file and its folder if they are missing.
    package static func open(path: String) throws(HistoryDatabaseError) -> SQLiteJournal {
        try OwnerOnlyDatabaseFile.prepare(path)
        let reserve = ReservedDiskSpace(for: path)
        return try mappingErrors(path) {
            do {
                return try open(path, reserve)
            } catch let error as DatabaseError where error.mayBeDiskFull && reserve.release() {
                DebugLog.dropped(error)
                return try open(path, reserve)
            }
        }
    }

    private static func open(_ path: String, _ reserve: ReservedDiskSpace) throws -> SQLiteJournal {
        let pool = try DatabasePool(path: path, configuration: configuration())
        try pool.writeWithoutTransaction { db in
            try JournalSchema.check(db, file: path)
            try db.execute(sql: "PRAGMA synchronous = FULL")
        }
        try JournalSchema.migrator.migrate(pool)
        // Check for damaged pages now, so that they do not interrupt a wave later. Use the writing connection, because
        // a read-only one would prevent the final WAL checkpoint.
        let verdict = try pool.writeWithoutTransaction { try String.fetchOne($0, sql: "PRAGMA quick_check(1)") }
        guard verdict == "ok" else { throw HistoryDatabaseError.damaged(file: path) }
        reserve.createIfMissing()
        return SQLiteJournal(file: path, database: pool, reserve: reserve)
    }

    /// Opens the file read-only. A missing file is an error.
    ///
    /// A file of an older release is copied into memory and migrated there.
    package static func openForReading(path: String) throws(HistoryDatabaseError) -> SQLiteJournal {
        guard OwnerOnlyDatabaseFile.exists(path) else { throw .noRuns(file: path) }
        return try mappingErrors(path) {
            let queue = try ReadOnlySQLite.open(path, configuration())
            let isReady = try queue.read { db in
                try JournalSchema.check(db, file: path)
                if try JournalSchema.migrator.hasCompletedMigrations(db) { return true }
                // The file has no `runs` table if the process that created it crashed before creating the tables.
                guard try db.tableExists("runs") else { throw HistoryDatabaseError.noRuns(file: path) }
                return false
            }
            if isReady { return SQLiteJournal(file: path, database: queue) }
            let copy = try ReadOnlySQLite.copyToMemory(queue, configuration())
            try JournalSchema.migrator.migrate(copy)
            return SQLiteJournal(file: path, database: copy)
        }
    }

    /// Closes the file. Recorded data is safe even if this is never called.
    package func close() throws(HistoryDatabaseError) {
        try Self.mappingErrors(file) { try database.close() }
    }

    /// True if any run was ever recorded.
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

// MARK: - Database access with user errors

extension SQLiteJournal {
    /// Writes in one synced transaction. The write completes even if the calling task is cancelled.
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

    /// Writes in one transaction without syncing to disk. The next call of `write` syncs this transaction too.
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

    /// Runs the transaction. If the disk is full, frees the reserved disk space and tries once more.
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
                if let reserve, reserve.isMissing { reserve.createIfMissing() }
            }
        } catch let error as DatabaseError {
            throw HistoryDatabaseError(error, file: file)
        }
    }

    /// Makes SQLite checkpoint the WAL early from now on, so that the WAL is reused instead of growing.
    private static func limitLogGrowth(_ db: Database) throws {
        try db.execute(sql: "PRAGMA wal_autocheckpoint = 16")
        // Ignore errors: the checkpoint fails if another process is reading, or if the file would grow. A later one
        // might succeed.
        tryOrLog { try db.execute(sql: "PRAGMA wal_checkpoint(PASSIVE)") }
    }

    /// True if the disk is too full to keep space in reserve. A few more entries fit, but a long run would not.
    package var isLowOnSpace: Bool { reserve?.isMissing ?? false }

    func read<Value: Sendable>(_ body: @escaping @Sendable (Database) throws -> Value) async throws -> Value {
        do {
            return try await database.read(body)
        } catch let error as DatabaseError {
            throw HistoryDatabaseError(error, file: file)
        }
    }

    private static func mappingErrors<Value>(
        _ file: String,
        _ body: () throws -> Value
    ) throws(HistoryDatabaseError) -> Value {
        do {
            return try body()
        } catch let error as HistoryDatabaseError {
            throw error
        } catch let error as DatabaseError {
            throw HistoryDatabaseError(error, file: file)
        } catch {
            throw .cannotOpen(file: file, reason: "\(error)")
        }
    }
}
