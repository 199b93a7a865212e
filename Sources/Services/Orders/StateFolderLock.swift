import Foundation
import Support

/// A file lock that lets only one process work in a folder. Two agents could execute the same order twice, and two
/// deliveries could lose a stop. The kernel releases the lock when the process exits.
package struct StateFolderLock: ~Copyable {
    package enum Owner: String {
        /// A second agent is refused.
        case agent
        /// A second delivery waits.
        case desk
    }

    private let descriptor: Int32

    package init(in folder: String, for owner: Owner) throws {
        // Ignore the error. If the folder cannot be created, opening the file fails below.
        tryOrLog {
            try FileManager.default.createDirectory(
                atPath: folder,
                withIntermediateDirectories: true,
                attributes: [.posixPermissions: 0o700]
            )
        }
        descriptor = open("\(folder)/\(owner.rawValue).lock", O_RDWR | O_CREAT | O_CLOEXEC, 0o600)
        guard descriptor >= 0 else { throw UserError("cannot write to \(folder): use another --state-dir") }
        // A throw here does not leak the file descriptor: all properties are set, so Swift calls `deinit`.
        guard flock(descriptor, owner == .agent ? LOCK_EX | LOCK_NB : LOCK_EX) == 0 else {
            throw UserError("\(folder) is in use by another \(owner.rawValue): stop that process first")
        }
    }

    deinit { close(descriptor) }
}
