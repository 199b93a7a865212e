import Foundation
import Support

/// A file lock that allows only one `evenkeel agent` process for each state folder. Two agents could execute the same
/// signed instruction twice. The kernel releases the lock when the agent exits.
struct AgentInstanceLock: ~Copyable {
    private let descriptor: Int32

    init(in folder: String) throws {
        // Ignore the error. If the folder cannot be created, opening the file fails below.
        tryOrLog {
            try FileManager.default.createDirectory(
                atPath: folder,
                withIntermediateDirectories: true,
                attributes: [.posixPermissions: 0o700]
            )
        }
        descriptor = open("\(folder)/agent.lock", O_RDWR | O_CREAT | O_CLOEXEC, 0o600)
        guard descriptor >= 0 else { throw UserError("\(folder): cannot be written: name another --state-dir") }
        // A throw here does not leak the file descriptor: all properties are set, so Swift calls `deinit`.
        guard flock(descriptor, LOCK_EX | LOCK_NB) == 0 else {
            throw UserError("\(folder): another agent is at work here: end it first")
        }
    }

    deinit { close(descriptor) }
}
