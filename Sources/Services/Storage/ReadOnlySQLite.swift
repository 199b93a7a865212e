import Foundation
import GRDB
import Support

/// Opens a record for reading, and changes nothing in it: it may be an archive, another user's, or one that an earlier
/// release still writes.
enum ReadOnlySQLite {
    /// What the file says now and later on.
    ///
    /// Beside a file with a log SQLite needs one more. Where it cannot be made, the record is read from a copy in memory.
    static func open(_ path: String, _ configuration: Configuration) throws -> DatabaseQueue {
        var reading = configuration
        reading.readonly = true
        do {
            let queue = try DatabaseQueue(path: path, configuration: reading)
            try queue.read { db in _ = try Int.fetchOne(db, sql: "SELECT count(*) FROM sqlite_master") }
            return queue
        } catch let error as DatabaseError where [.SQLITE_CANTOPEN, .SQLITE_READONLY].contains(error.resultCode) {
            DebugLog.dropped(error)
            return try duplicate(of: path, configuration)
        }
    }

    /// What the file says now, in memory, where it can be brought up to date.
    static func copy(_ queue: DatabaseQueue, _ configuration: Configuration) throws -> DatabaseQueue {
        let copy = try DatabaseQueue(configuration: configuration)
        try queue.backup(to: copy)
        return copy
    }

    /// The file and its log are read in a folder of this user.
    private static func duplicate(of path: String, _ configuration: Configuration) throws -> DatabaseQueue {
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
                throw HistoryError.cannotOpen(file: path + suffix, reason: String(cString: strerror(errno)))
            }
            let content = try Data(contentsOf: URL(filePath: path + suffix))
            try content.write(to: URL(filePath: folder + "/record" + suffix))
        }
        let queue = try DatabaseQueue(path: folder + "/record", configuration: configuration)
        return try copy(queue, configuration)
    }
}
