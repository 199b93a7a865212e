import Foundation

/// A folder in /tmp that only this user can access, for sockets and secret files.
///
/// /tmp is used because a socket path is limited to 107 bytes (unix(7)). For some users, the paths of their own folders
/// are already longer than that.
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
}
