import Foundation
import Operations
import Support
import SystemPackage

/// An output file of `evenkeel snapshot`.
struct SnapshotOutputFile: Sendable {
    let path: String

    /// Creates the output file for `path`, without writing it. The path `-` stands for standard output.
    init(path: String) { self.path = path }

    var isStandardOutput: Bool { path == "-" }

    /// Throws if the file cannot be written. Call this before the cluster is read, to fail early.
    func checkWritable() throws {
        if isStandardOutput {
            guard isatty(1) == 1 else { return }
            throw CommandError(
                "cannot write compressed data to a terminal: redirect the output, or pass a file name to --file",
                code: .usage
            )
        }
        var isFolder: ObjCBool = false
        if FileManager.default.fileExists(atPath: path, isDirectory: &isFolder), isFolder.boolValue {
            throw CommandError("\(path) is a directory: specify a file", code: .usage)
        }
        let folder = URL(fileURLWithPath: path).deletingLastPathComponent().path
        guard FileManager.default.isWritableFile(atPath: folder) else {
            throw CommandError(
                "cannot write \(path), because \(folder) is not writable: use another directory",
                code: .usage
            )
        }
    }

    func write(_ data: Data) throws {
        do {
            if isStandardOutput {
                _ = try FileDescriptor.standardOutput.writeAll(data)
            } else {
                try UserSpecifiedOutputFile(path).write(data)
            }
        } catch {
            let reason = (error as? Errno).map { "\($0)" } ?? error.localizedDescription
            throw CommandError("cannot write \(path) (\(reason)): free up space, or use another file")
        }
    }
}
