import FoundationEssentials
import Support

#if canImport(Darwin)
import Darwin
#elseif canImport(Musl)
import Musl
#else
import Glibc
#endif

/// The file that holds the record: for its owner's eyes only, as step output may hold secrets.
enum StateFile {
    /// Makes the missing folders (0700) and the file (0600). A folder that is there loses the rights of others if it has
    /// nothing but records in it.
    static func prepare(_ path: String) throws(HistoryError) {
        let folder = folder(of: path)
        if !FileManager.default.fileExists(atPath: folder) {
            do {
                try FileManager.default.createDirectory(
                    atPath: folder,
                    withIntermediateDirectories: true,
                    attributes: [.posixPermissions: 0o700]
                )
            } catch {
                DebugLog.dropped(error)
                throw .cannotOpen(file: path, reason: "its folder \(folder) cannot be made")
            }
        }
        try protect(folder, for: path)
        // SQLite gives the files beside it (-wal, -shm) the permissions of this one. A file that is there is not opened: to
        // close it would drop the locks that this process may have on it, and the next one to leave would delete its log.
        let descriptor = open(path, O_RDWR | O_CREAT | O_EXCL | O_CLOEXEC, 0o600)
        if descriptor >= 0 {
            close(descriptor)
        } else if errno != EEXIST || access(path, R_OK | W_OK) != 0 {
            throw .cannotOpen(file: path, reason: reason())
        }
    }

    /// What this program keeps in a state folder begins so.
    private static let ownPrefixes = [
        "journal.", "drains.", "observations.", "cluster", "origin.json", "agent", "maintenance",
    ]

    /// Takes a folder away from others: who can replace a record chooses what the next `resume` runs.
    private static func protect(_ folder: String, for path: String) throws(HistoryError) {
        var status = stat()
        guard stat(folder, &status) == 0, status.st_mode & 0o077 != 0 else { return }
        let entries = tryOrLog { try FileManager.default.contentsOfDirectory(atPath: folder) } ?? []
        let isOwn = entries.allSatisfy { entry in ownPrefixes.contains { entry.hasPrefix($0) } }
        if isOwn, chmod(folder, 0o700) == 0 { return }
        guard status.st_mode & 0o002 != 0, status.st_mode & S_ISVTX == 0 else { return }
        throw .cannotOpen(file: path, reason: "every user may replace files in \(folder): run chmod o-w \(folder)")
    }

    static func exists(_ path: String) -> Bool { FileManager.default.fileExists(atPath: path) }

    private static func folder(of path: String) -> String {
        guard let slash = path.lastIndex(of: "/") else { return "." }
        return slash == path.startIndex ? "/" : String(path[..<slash])
    }

    private static func reason() -> String { String(cString: strerror(errno)) }
}
