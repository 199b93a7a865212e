import GRDB

/// The SQLite file with the health data from a long-running process, such as `evenkeel watch`.
///
/// It is separate from the journal, so that writes never block each other. Either file can be deleted on its own.
package final class HealthObservationDatabase: Sendable {
    package let file: String
    let database: any DatabaseWriter

    private init(file: String, database: any DatabaseWriter) {
        self.file = file
        self.database = database
    }

    /// Returns the path of the observation file that belongs to this journal.
    package static func path(beside journal: String) -> String {
        let folder = journal.lastIndex(of: "/").map { String(journal[...$0]) } ?? ""
        return folder + "observations.sqlite"
    }

    /// Opens the file for writing. Creates the file and its folder if they are missing.
    package static func open(path: String) throws -> HealthObservationDatabase {
        try OwnerOnlyDatabaseFile.prepare(path)
        return try mappingErrors(path) {
            let pool = try DatabasePool(path: path, configuration: configuration())
            try pool.writeWithoutTransaction { db in
                try HealthObservationSchema.check(db, file: path)
                try db.execute(sql: "PRAGMA synchronous = NORMAL")
            }
            try HealthObservationSchema.migrator.migrate(pool)
            return HealthObservationDatabase(file: path, database: pool)
        }
    }

    /// Opens the file read-only. Nil if there is none.
    package static func openForReading(path: String) throws -> HealthObservationDatabase? {
        guard OwnerOnlyDatabaseFile.exists(path) else { return nil }
        return try mappingErrors(path) {
            let queue = try ReadOnlySQLite.open(path, configuration())
            let isReady = try queue.read { db in
                try HealthObservationSchema.check(db, file: path)
                return try HealthObservationSchema.isReadable(db)
            }
            return isReady ? HealthObservationDatabase(file: path, database: queue) : nil
        }
    }

    package func close() throws { try Self.mappingErrors(file) { try database.close() } }

    private static func configuration() -> Configuration {
        var configuration = Configuration()
        configuration.busyMode = .timeout(5)
        configuration.label = "evenkeel.observations"
        return configuration
    }

    static func mappingErrors<Value>(_ file: String, _ body: () throws -> Value) throws -> Value {
        do {
            return try body()
        } catch let error as DatabaseError {
            throw HistoryDatabaseError(error, file: file)
        }
    }

    func read<Value: Sendable>(_ body: @escaping @Sendable (Database) throws -> Value) async throws -> Value {
        do {
            return try await database.read(body)
        } catch let error as DatabaseError {
            throw HistoryDatabaseError(error, file: file)
        }
    }

    func write<Value: Sendable>(_ body: @escaping @Sendable (Database) throws -> Value) async throws -> Value {
        do {
            return try await database.write(body)
        } catch let error as DatabaseError {
            throw HistoryDatabaseError(error, file: file)
        }
    }
}
