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

    /// Writes the data. A regular file is replaced atomically.
    package func write(_ data: Data) throws {
        if let resolvedPath { return try data.write(to: URL(fileURLWithPath: resolvedPath), options: .atomic) }
        let file = try FileHandle(forWritingTo: URL(fileURLWithPath: path))
        defer { tryOrLog { try file.close() } }
        try file.write(contentsOf: data)
    }
}
