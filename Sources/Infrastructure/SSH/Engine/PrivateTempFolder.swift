// Sockets and files that no other user may see.
import Foundation

/// A folder in /tmp that only this user may enter.
///
/// The path of a socket has room for 107 bytes (unix(7)), which the folders of some users fill by themselves.
struct PrivateTempFolder: Sendable {
    private let folder: String

    /// - Throws: what the machine says where there can be no such folder.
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
