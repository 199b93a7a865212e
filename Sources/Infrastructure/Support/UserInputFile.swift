package import Foundation
import Synchronization

/// A file that a person has named for input. It may be a pipe, as the shell makes one for `<(sops -d site.enc.yaml)`, so that
/// no secret has to lie on the disk.
package enum UserInputFile {
    /// What a file that people write may have, in bytes: far more than any of them needs.
    package static let defaultMaxBytes = 64 << 20
    /// Plans and histories.
    package static let largeMaxBytes = 4 << 30

    /// A pipe tells its content once; a command may ask for it again.
    private static let pipes = Mutex<[String: Data]>([:])

    /// The whole content; nil where there is no such file.
    ///
    /// - Parameters:
    ///   - path: `-` for standard input where `takesInput`.
    ///   - limit: in bytes; a file without an end must not fill the memory.
    /// - Throws: ``Objection`` for what cannot be read, or is longer.
    package static func contents(
        of path: String,
        takesInput: Bool = false,
        limit: Int = defaultMaxBytes
    ) throws(UserError) -> Data? {
        if let known = pipes.withLock({ $0[path] }) { return known }
        let isInput = takesInput && path == "-"
        let descriptor = isInput ? dup(0) : open(path, O_RDONLY | O_CLOEXEC)
        guard descriptor >= 0 else {
            if errno == ENOENT || errno == ENOTDIR { return nil }
            throw UserError("\(path): cannot be read (\(String(cString: strerror(errno))))")
        }
        defer { close(descriptor) }
        let data = try content(descriptor, path, limit)
        var status = stat()
        if fstat(descriptor, &status) == 0, status.st_mode & S_IFMT != S_IFREG {
            pipes.withLock { $0[path] = data }
        }
        return data
    }

    private static func content(_ descriptor: Int32, _ path: String, _ limit: Int) throws(UserError) -> Data {
        var data = Data()
        var part = [UInt8](repeating: 0, count: 1 << 16)
        while true {
            let count = read(descriptor, &part, part.count)
            if count == 0 { return data }
            if count < 0 {
                if errno == EINTR { continue }
                throw UserError("\(path): cannot be read (\(String(cString: strerror(errno))))")
            }
            data.append(contentsOf: part[..<count])
            if data.count > limit {
                throw UserError("\(path): is longer than \(limit >> 20) MiB: is it the right file?")
            }
        }
    }
}
