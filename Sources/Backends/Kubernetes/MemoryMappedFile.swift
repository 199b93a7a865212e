import Foundation

/// Reads a file with `mmap`. The kernel loads pages on demand, and can drop them again.
enum MemoryMappedFile {
    /// Calls `body` with the file's bytes. A pipe or a device is read into memory instead.
    ///
    /// - Throws: `POSIXError`.
    static func withBytes<Value>(
        of path: String,
        _ body: (UnsafeRawBufferPointer, MappedFileMemoryReleaser?) throws -> Value
    ) throws -> Value {
        let descriptor = open(path, O_RDONLY | O_CLOEXEC)
        if descriptor < 0 { throw failure() }
        defer { close(descriptor) }
        var info = stat()
        if fstat(descriptor, &info) != 0 { throw failure() }
        guard info.st_mode & S_IFMT == S_IFREG else {
            let handle = FileHandle(fileDescriptor: descriptor, closeOnDealloc: false)
            return try (try handle.readToEnd() ?? Data()).withUnsafeBytes { try body($0, nil) }
        }
        let size = Int(info.st_size)
        if size == 0 { return try body(UnsafeRawBufferPointer(start: nil, count: 0), nil) }
        guard let start = mmap(nil, size, PROT_READ, MAP_PRIVATE, descriptor, 0), start != MAP_FAILED else {
            throw failure()
        }
        defer { munmap(start, size) }
        madvise(start, size, MADV_SEQUENTIAL)
        return try body(UnsafeRawBufferPointer(start: start, count: size), MappedFileMemoryReleaser(start: start))
    }

    private static func failure() -> POSIXError { POSIXError(POSIXErrorCode(rawValue: errno) ?? .EIO) }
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
