import Foundation
import Support

/// Gets the bytes of a snapshot from a file, a pipe or gzip data. Input that is clearly no snapshot is refused after
/// its first bytes, because it may be huge or endless.
enum SnapshotInput {
    /// How many bytes are enough to recognize the format.
    private static let startBytes = 1 << 18
    /// A growing buffer is copied, so a pipe needs more memory than its length.
    private static let pipeLimit = InputSizeLimit.largeFile(memoryFactor: 2)

    /// Calls `body` with the bytes of a file. A regular file is mapped, and so may have any size.
    static func withBytes(
        of path: String,
        _ body: (UnsafeRawBufferPointer, MappedFileMemoryReleaser?) throws -> Void
    ) throws {
        let descriptor = open(path, O_RDONLY | O_CLOEXEC)
        if descriptor < 0 { throw POSIXError.current }
        defer { close(descriptor) }
        var info = stat()
        if fstat(descriptor, &info) != 0 { throw POSIXError.current }
        let handle = FileHandle(fileDescriptor: descriptor, closeOnDealloc: false)
        guard info.st_mode & S_IFMT == S_IFREG else {
            return try content(of: handle, path).withUnsafeBytes { try body($0, nil) }
        }
        if Int(info.st_size) > startBytes {
            try handle.read(upToCount: startBytes)?.withUnsafeBytes { try checkStart($0, of: path) }
        }
        try MemoryMappedFile.withBytes(of: descriptor, size: Int(info.st_size), body)
    }

    /// Reads a pipe or a device to its end.
    static func content(of input: FileHandle, _ file: String) throws -> Data {
        var data = Data()
        var isStartChecked = false
        while let part = try input.read(upToCount: 1 << 20), !part.isEmpty {
            try pipeLimit.check(data.count + part.count)
            data.append(part)
            if isStartChecked || data.count < startBytes { continue }
            try data.withUnsafeBytes { try checkStart($0, of: file) }
            isStartChecked = true
        }
        return data
    }

    static func decompressed(_ gzip: UnsafeRawBufferPointer, _ file: String) throws -> [UInt8] {
        do {
            return try Gzip.decompressFile(gzip) { try checkStart($0, of: file) }
        } catch is Gzip.ZlibError {
            throw SnapshotError.malformed(file: file, why: "truncated or invalid gzip data")
        }
    }

    private static func checkStart(_ bytes: UnsafeRawBufferPointer, of file: String) throws(SnapshotError) {
        if bytes.count < startBytes { return }
        // Zero bytes count as white space, so the start of a disk image is `empty`.
        let format = SnapshotFormat(bytes.bindMemory(to: UInt8.self))
        if format == .unknown || format == .empty { throw .notObjects(file: file) }
    }
}
