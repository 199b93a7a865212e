package import Foundation
import Synchronization

/// An input file that the user has named. The file can be a pipe, as in `<(sops -d site.enc.yaml)`, so that secrets
/// need not be stored on disk.
package enum UserSpecifiedFileReader {
    /// The maximum size in bytes of a hand-written input file. Real files are far smaller than this limit.
    package static let defaultMaxBytes = 64 << 20
    /// The maximum size in bytes of a plan or a history file.
    package static let largeMaxBytes = InputSizeLimit.largeFileBytes

    /// The cached contents of pipes, by path. A pipe can be read only once, but a command might need its content again.
    private static let pipes = Mutex<[String: Data]>([:])

    /// Reads the whole file. Nil if the file does not exist.
    ///
    /// - Parameters:
    ///   - path: `-` means standard input if `takesInput` is true.
    ///   - limit: the maximum size in bytes, so that an endless file cannot fill the memory.
    ///   - memoryFactor: how many bytes of memory the caller needs for each byte of the file.
    /// - Throws: ``UserError`` if the file cannot be read, or is too large.
    package static func contents(
        of path: String,
        takesInput: Bool = false,
        limit: Int = defaultMaxBytes,
        memoryFactor: Int = 4
    ) throws(UserError) -> Data? {
        if let known = pipes.withLock({ $0[path] }) { return known }
        let isInput = takesInput && path == "-"
        let descriptor = isInput ? dup(0) : open(path, O_RDONLY | O_CLOEXEC)
        guard descriptor >= 0 else {
            if errno == ENOENT || errno == ENOTDIR { return nil }
            throw UserError("cannot read \(path) (\(String(cString: strerror(errno))))")
        }
        defer { close(descriptor) }
        var status = stat()
        let isRegular = fstat(descriptor, &status) == 0 && status.st_mode & S_IFMT == S_IFREG
        let sizeLimit = InputSizeLimit(maxBytes: limit, memoryFactor: memoryFactor)
        let data = try content(descriptor, path, expectedSize: isRegular ? Int(status.st_size) : 0, sizeLimit)
        if !isRegular { pipes.withLock { $0[path] = data } }
        return data
    }

    private static func content(
        _ descriptor: Int32,
        _ path: String,
        expectedSize: Int,
        _ limit: InputSizeLimit
    ) throws(UserError) -> Data {
        func check(_ size: Int) throws(UserError) {
            do { try limit.check(size) } catch { throw UserError("\(path): \(error)") }
        }
        try check(expectedSize)
        var data = Data(capacity: expectedSize)
        var part = [UInt8](repeating: 0, count: 1 << 16)
        while true {
            let count = read(descriptor, &part, part.count)
            if count == 0 { return data }
            if count < 0 {
                if errno == EINTR { continue }
                throw UserError("cannot read \(path) (\(String(cString: strerror(errno))))")
            }
            if data.count + count > expectedSize { try check(data.count + count) }
            data.append(contentsOf: part[..<count])
        }
    }
}
