import Foundation
import GRDB
import Support
import Synchronization

/// A file that reserves disk space, so that the journal can still be written when the disk is full.
///
/// The file is deleted to free the space, and created again when there is room.
final class ReservedDiskSpace: Sendable {
    private static let size = 1 << 20
    private static let suffix = ".reserve"

    private let file: String
    private let isComplete = Mutex(false)

    /// Chooses a path next to the journal. Does not create the file yet.
    init(for journalPath: String) { file = journalPath + Self.suffix }

    /// True if the file that reserves the space was deleted, or did not fit on the disk.
    var isMissing: Bool { isComplete.withLock { !$0 } }

    /// Creates the file that reserves the space. A full disk is not an error.
    func createIfMissing() {
        isComplete.withLock { isComplete in
            if isComplete { return }
            isComplete = Self.size(of: file) == Self.size || writeRandomBytes()
        }
    }

    /// Frees the reserved disk space by deleting the file. Returns false if no space was reserved.
    func release() -> Bool {
        isComplete.withLock { isComplete in
            isComplete = false
            return unlink(file) == 0
        }
    }

    /// Fills the file with random bytes, so that a compressing file system cannot shrink it.
    private func writeRandomBytes() -> Bool {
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
    /// True if a full disk might be the cause. Includes I/O errors, which SQLite reports for an exceeded quota or when
    /// its shared-memory file cannot grow.
    var mayBeDiskFull: Bool {
        switch extendedResultCode {
        case .SQLITE_FULL, .SQLITE_IOERR_WRITE, .SQLITE_IOERR_FSYNC, .SQLITE_IOERR_SHMSIZE: true
        default: false
        }
    }
}
