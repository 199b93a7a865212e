import FoundationEssentials
import Support

#if canImport(Darwin)
import Darwin
#elseif canImport(Musl)
import Musl
#else
import Glibc
#endif

/// Creates Evenkeel's database files so that only the file owner can access them. The files contain the output of
/// playbook steps, which might include secrets.
enum OwnerOnlyDatabaseFile {
    /// Creates missing folders (0700) and the file (0600). An existing folder is restricted to its owner if it contains
    /// only Evenkeel's files.
    static func prepare(_ path: String) throws(HistoryDatabaseError) {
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
                throw .cannotOpen(file: path, reason: "cannot create the directory \(folder)")
            }
        }
        try restrictToOwner(folder, for: path)
        // Create the file with mode 0600. SQLite copies this mode to its -wal and -shm files.
        //
        // Never open an existing file (`O_EXCL`): closing it would drop this process's POSIX locks on it. Another
        // process could then delete the write-ahead log while it is in use.
        let descriptor = open(path, O_RDWR | O_CREAT | O_EXCL | O_CLOEXEC, 0o600)
        if descriptor >= 0 {
            close(descriptor)
        } else if errno != EEXIST || access(path, R_OK | W_OK) != 0 {
            throw .cannotOpen(file: path, reason: reason())
        }
    }

    /// The name prefixes of the files that Evenkeel keeps in a state folder.
    private static let ownPrefixes = [
        "journal.", "drains.", "observations.", "cluster", "origin.json", "agent", "maintenance",
    ]

    /// Restricts the folder to its owner. Otherwise another user could replace the journal, and so control what the
    /// next `evenkeel resume` executes.
    private static func restrictToOwner(_ folder: String, for path: String) throws(HistoryDatabaseError) {
        var status = stat()
        guard stat(folder, &status) == 0, status.st_mode & 0o077 != 0 else { return }
        let entries = tryOrLog { try FileManager.default.contentsOfDirectory(atPath: folder) } ?? []
        let isOwn = entries.allSatisfy { entry in ownPrefixes.contains { entry.hasPrefix($0) } }
        if isOwn, chmod(folder, 0o700) == 0 { return }
        guard status.st_mode & 0o002 != 0, status.st_mode & S_ISVTX == 0 else { return }
        throw .cannotOpen(file: path, reason: "\(folder) is world-writable (fix with `chmod o-w \(folder)`)")
    }

    static func exists(_ path: String) -> Bool { FileManager.default.fileExists(atPath: path) }

    private static func folder(of path: String) -> String {
        guard let slash = path.lastIndex(of: "/") else { return "." }
        return slash == path.startIndex ? "/" : String(path[..<slash])
    }

    private static func reason() -> String { String(cString: strerror(errno)) }
}
