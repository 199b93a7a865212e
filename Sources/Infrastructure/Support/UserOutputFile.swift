package import Foundation

/// A file that a person has named for output.
package struct UserOutputFile: Sendable {
    /// Where a new file takes the old one's place: a link stays, and what it leads to is replaced. Nil for a device or a
    /// pipe, which is written to as it is.
    package let resolvedPath: String?
    private let path: String

    package init(_ path: String) {
        self.path = path
        var status = stat()
        let exists = stat(path, &status) == 0
        let isFile = status.st_mode & S_IFMT == S_IFREG && !path.hasPrefix("/dev/") && !path.hasPrefix("/proc/")
        resolvedPath = exists && !isFile ? nil : URL(fileURLWithPath: path).resolvingSymlinksInPath().path
    }

    /// Writes it whole or not at all.
    package func write(_ data: Data) throws {
        if let resolvedPath { return try data.write(to: URL(fileURLWithPath: resolvedPath), options: .atomic) }
        let file = try FileHandle(forWritingTo: URL(fileURLWithPath: path))
        defer { tryOrLog { try file.close() } }
        try file.write(contentsOf: data)
    }
}
