import Foundation

/// A file's bytes in place: the kernel brings in what is read, and may drop it again.
enum MappedFile {
    /// - Throws: `POSIXError`; what is no regular file (a pipe, a device) is read to its end instead.
    static func withBytes<Value>(
        of path: String,
        _ body: (UnsafeRawBufferPointer, MappedPageReleaser?) throws -> Value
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
        return try body(UnsafeRawBufferPointer(start: start, count: size), MappedPageReleaser(start: start))
    }

    private static func failure() -> POSIXError { POSIXError(POSIXErrorCode(rawValue: errno) ?? .EIO) }
}

/// Gives pages of a mapped file back while it is read, so that a big snapshot does not fill the memory.
///
/// They can still be read: the kernel brings them in again.
final class MappedPageReleaser {
    private let start: UnsafeMutableRawPointer
    private var nextReleaseOffset = MappedPageReleaser.step
    private static let step = 32 << 20

    init(start: UnsafeMutableRawPointer) { self.start = start }

    func release(before offset: Int) {
        if offset < nextReleaseOffset { return }
        madvise(start, nextReleaseOffset, MADV_DONTNEED)
        nextReleaseOffset += Self.step
    }
}
