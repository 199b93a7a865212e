import Foundation
import Synchronization

/// A folder in /tmp for sockets and secret files. Only this user can access the folder.
///
/// A socket path is limited to 107 bytes (unix(7)). A path in the user's own folders can exceed this limit, so /tmp is
/// used.
struct PrivateTempFolder: Sendable {
    private let folder: String

    /// Creates the folder.
    ///
    /// - Throws: the system's error if the folder cannot be created.
    init() throws {
        folder = "/tmp/evenkeel-\(UUID().uuidString.prefix(13))"
        try FileManager.default.createDirectory(
            atPath: folder,
            withIntermediateDirectories: false,
            attributes: [.posixPermissions: 0o700]
        )
    }

    func path(_ name: String) -> String { "\(folder)/\(name)" }

    func remove() { POSIXCalls.removeFolder(folder) }

    private static let removedAtExit = Mutex<[PrivateTempFolder]>([])

    func removeAtExit() {
        Self.removedAtExit.withLock { folders in
            if folders.isEmpty {
                atexit { PrivateTempFolder.removedAtExit.withLock { for folder in $0 { folder.remove() } } }
            }
            folders.append(self)
        }
    }
}
