import Foundation
import Support

/// One agent at a time for one record, so that no order is taken twice. The kernel gives the lock back, however the agent ends.
struct AgentLock: ~Copyable {
    private let descriptor: Int32

    init(in folder: String) throws {
        // Where the folder cannot be made, the file cannot either.
        tryOrLog {
            try FileManager.default.createDirectory(
                atPath: folder,
                withIntermediateDirectories: true,
                attributes: [.posixPermissions: 0o700]
            )
        }
        descriptor = open("\(folder)/agent.lock", O_RDWR | O_CREAT | O_CLOEXEC, 0o600)
        guard descriptor >= 0 else { throw UserError("\(folder): cannot be written: name another --state-dir") }
        // From here on, what is thrown closes the file.
        guard flock(descriptor, LOCK_EX | LOCK_NB) == 0 else {
            throw UserError("\(folder): another agent is at work here: end it first")
        }
    }

    deinit { close(descriptor) }
}
