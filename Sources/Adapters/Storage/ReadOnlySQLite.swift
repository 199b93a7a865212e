import Foundation
import GRDB
import Support

/// Opens an SQLite file without changing it. The file might be an archive, belong to another user, or be in use by an
/// older release.
enum ReadOnlySQLite {
    /// Opens the file read-only. Later writes by other processes are visible.
    ///
    /// In WAL mode, SQLite needs to create a helper file in the same folder. If that fails, this method reads a copy in
    /// memory instead.
    static func open(_ path: String, _ configuration: Configuration) throws -> DatabaseQueue {
        var reading = configuration
        reading.readonly = true
        do {
            let queue = try DatabaseQueue(path: path, configuration: reading)
            try queue.read { db in _ = try Int.fetchOne(db, sql: "SELECT count(*) FROM sqlite_master") }
            return queue
        } catch let error as DatabaseError where [.SQLITE_CANTOPEN, .SQLITE_READONLY].contains(error.resultCode) {
            DebugLog.dropped(error)
            return try loadViaTemporaryCopy(of: path, configuration)
        }
    }

    /// Copies the current content into memory, where it can be migrated.
    static func copyToMemory(_ queue: DatabaseQueue, _ configuration: Configuration) throws -> DatabaseQueue {
        let copy = try DatabaseQueue(configuration: configuration)
        try queue.backup(to: copy)
        return copy
    }

    /// Copies the file and its WAL to a private temporary folder, and loads them into memory from there.
    private static func loadViaTemporaryCopy(of path: String, _ configuration: Configuration) throws -> DatabaseQueue {
        let files = FileManager.default
        let folder = files.temporaryDirectory.appending(path: "evenkeel-\(UUID().uuidString)").path
        try files.createDirectory(
            atPath: folder,
            withIntermediateDirectories: true,
            attributes: [.posixPermissions: 0o700]
        )
        defer { tryOrLog { try files.removeItem(atPath: folder) } }
        for suffix in ["", "-wal"] where files.fileExists(atPath: path + suffix) {
            guard access(path + suffix, R_OK) == 0 else {
                throw HistoryDatabaseError.cannotOpen(file: path + suffix, reason: String(cString: strerror(errno)))
            }
            let content = try Data(contentsOf: URL(filePath: path + suffix))
            try content.write(to: URL(filePath: folder + "/record" + suffix))
        }
        let queue = try DatabaseQueue(path: folder + "/record", configuration: configuration)
        return try copyToMemory(queue, configuration)
    }
}
