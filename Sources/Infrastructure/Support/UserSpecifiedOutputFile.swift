package import Foundation

/// An output file that the user has named.
package struct UserSpecifiedOutputFile: Sendable {
    /// The path with symbolic links resolved, so that a write keeps the link. Nil for a device or a pipe.
    package let resolvedPath: String?
    private let path: String

    package init(_ path: String) {
        self.path = path
        var status = stat()
        let exists = stat(path, &status) == 0
        let isFile = status.st_mode & S_IFMT == S_IFREG && !path.hasPrefix("/dev/") && !path.hasPrefix("/proc/")
        resolvedPath = exists && !isFile ? nil : URL(fileURLWithPath: path).resolvingSymlinksInPath().path
    }

    /// Replaces a regular file atomically, with mode 0600: plans, orders and snapshots have inputs and internal names.
    package func write(_ data: Data) throws {
        if let resolvedPath { return try Self.replace(resolvedPath, with: data) }
        let file = try FileHandle(forWritingTo: URL(fileURLWithPath: path))
        defer { tryOrLog { try file.close() } }
        try file.write(contentsOf: data)
    }

    private static func replace(_ path: String, with data: Data) throws {
        let draft = URL(fileURLWithPath: path).deletingLastPathComponent().path + "/.evenkeel-\(UUID().uuidString)"
        let descriptor = open(draft, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0o600)
        guard descriptor >= 0 else { throw lastError }
        defer { unlink(draft) }
        let file = FileHandle(fileDescriptor: descriptor, closeOnDealloc: true)
        try file.write(contentsOf: data)
        try file.synchronize()
        guard rename(draft, path) == 0 else { throw lastError }
    }

    private static var lastError: any Error {
        let code = errno
        let reason = String(cString: strerror(code))
        return NSError(domain: NSPOSIXErrorDomain, code: Int(code), userInfo: [NSLocalizedDescriptionKey: reason])
    }
}
