import Foundation
import GRDB
import Support
import Synchronization

/// A file that reserves disk space next to a journal. So the results of a run's actions can still be recorded when the
/// disk is full.
///
/// The file is deleted when a write finds the disk full. It is created again as soon as there is enough space.
final class ReservedDiskSpace: Sendable {
    private static let size = 1 << 20
    private static let suffix = ".reserve"

    private let file: String
    private let isComplete = Mutex(false)

    /// Determines the path of the file that reserves the disk space. Does not create that file yet.
    ///
    /// - Parameter record: the path of the journal file that the space is reserved for.
    init(for record: String) { file = record + Self.suffix }

    /// True if no disk space is reserved now. The file that reserves the space was deleted, or did not fit on the disk.
    var isSpent: Bool { isComplete.withLock { !$0 } }

    /// Creates the file that reserves the disk space, if the file is missing. A full disk is not an error.
    func fill() {
        isComplete.withLock { isComplete in
            if isComplete { return }
            isComplete = Self.size(of: file) == Self.size || make()
        }
    }

    /// Frees the reserved disk space by deleting the file. Returns false if no space was reserved.
    func release() -> Bool {
        isComplete.withLock { isComplete in
            isComplete = false
            return unlink(file) == 0
        }
    }

    /// Writes the file that reserves the disk space. The bytes are random, so that a compressing file system cannot
    /// shrink the file.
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
    /// True if the error may be caused by a full disk. Includes I/O errors: SQLite reports an exceeded quota, and a
    /// failure to grow its shared-memory file, as I/O errors.
    var mayBeDiskFull: Bool {
        switch extendedResultCode {
        case .SQLITE_FULL, .SQLITE_IOERR_WRITE, .SQLITE_IOERR_FSYNC, .SQLITE_IOERR_SHMSIZE: true
        default: false
        }
    }
}
