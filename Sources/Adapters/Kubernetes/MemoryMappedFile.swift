import Foundation

/// Reads a file with `mmap`. The kernel loads pages on demand, and can drop them again.
enum MemoryMappedFile {
    /// Calls `body` with the bytes of an open, regular file.
    ///
    /// - Throws: `POSIXError`.
    static func withBytes<Value>(
        of descriptor: Int32,
        size: Int,
        _ body: (UnsafeRawBufferPointer, MappedFileMemoryReleaser?) throws -> Value
    ) throws -> Value {
        if size == 0 { return try body(UnsafeRawBufferPointer(start: nil, count: 0), nil) }
        guard let start = mmap(nil, size, PROT_READ, MAP_PRIVATE, descriptor, 0), start != MAP_FAILED else {
            throw POSIXError.current
        }
        defer { munmap(start, size) }
        madvise(start, size, MADV_SEQUENTIAL)
        return try body(UnsafeRawBufferPointer(start: start, count: size), MappedFileMemoryReleaser(start: start))
    }
}

extension POSIXError {
    /// The error of the last system call.
    static var current: POSIXError { POSIXError(POSIXErrorCode(rawValue: errno) ?? .EIO) }
}

/// Releases the pages of a mapped file that were already read, so that a large snapshot does not fill the memory.
///
/// Released pages stay readable: the kernel loads them again.
final class MappedFileMemoryReleaser {
    private let start: UnsafeMutableRawPointer
    private var nextReleaseOffset = MappedFileMemoryReleaser.step
    private static let step = 32 << 20

    init(start: UnsafeMutableRawPointer) { self.start = start }

    func release(before offset: Int) {
        if offset < nextReleaseOffset { return }
        madvise(start, nextReleaseOffset, MADV_DONTNEED)
        nextReleaseOffset += Self.step
    }
}
