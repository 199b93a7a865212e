import Foundation
import GRDB
import Support
import Synchronization

/// Room that is kept beside a record, so that a full disk does not cost the outcome of what has already happened.
///
/// The reserve is a file. It is removed at the first write that finds no room, and made again as soon as it fits.
final class JournalDiskSpaceReserveFile: Sendable {
    private static let size = 1 << 20
    private static let suffix = ".reserve"

    private let file: String
    private let isComplete = Mutex(false)

    /// - Parameter record: the file that the room is kept for.
    init(for record: String) { file = record + Self.suffix }

    /// Whether the disk had no room for the reserve when it was last needed or made.
    var isSpent: Bool { isComplete.withLock { !$0 } }

    /// Makes the reserve where it is missing. A disk without room for it is no error.
    func fill() {
        isComplete.withLock { isComplete in
            if isComplete { return }
            isComplete = Self.size(of: file) == Self.size || make()
        }
    }

    /// Gives the room to others; false where there was nothing to give.
    func release() -> Bool {
        isComplete.withLock { isComplete in
            isComplete = false
            return unlink(file) == 0
        }
    }

    /// The bytes are random: a file system that compresses would keep no room for others.
    private func make() -> Bool {
        do {
            let random = try FileHandle(forReadingFrom: URL(filePath: "/dev/urandom"))
            let bytes = try random.read(upToCount: Self.size) ?? Data()
            let descriptor = open(file, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0o600)
            guard descriptor >= 0 else { return false }
            let reserve = FileHandle(fileDescriptor: descriptor, closeOnDealloc: true)
            try reserve.write(contentsOf: bytes)
            try reserve.synchronize()
            return true
        } catch {
            DebugLog.dropped(error)
            unlink(file)
            return false
        }
    }

    private static func size(of file: String) -> Int? {
        tryOrLog { try FileManager.default.attributesOfItem(atPath: file)[.size] as? Int }
    }
}

extension DatabaseError {
    /// Whether room on the disk may help. SQLite reports a spent quota, and a missing page beside the log, as errors of
    /// the disk.
    var mayBeDiskFull: Bool {
        switch extendedResultCode {
        case .SQLITE_FULL, .SQLITE_IOERR_WRITE, .SQLITE_IOERR_FSYNC, .SQLITE_IOERR_SHMSIZE: true
        default: false
        }
    }
}
