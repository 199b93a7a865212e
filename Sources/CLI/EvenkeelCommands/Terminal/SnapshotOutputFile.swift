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
            throw CommandError("--file -: a terminal cannot show a packed file: name a file", code: .usage)
        }
        var isFolder: ObjCBool = false
        if FileManager.default.fileExists(atPath: path, isDirectory: &isFolder), isFolder.boolValue {
            throw CommandError("\(path): is a folder: name a file in it", code: .usage)
        }
        let folder = URL(fileURLWithPath: path).deletingLastPathComponent().path
        guard FileManager.default.isWritableFile(atPath: folder) else {
            throw CommandError("\(path): nothing can be written to \(folder): name another folder", code: .usage)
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
            throw CommandError("\(path): cannot be written: \(reason): make room there, or name another file")
        }
    }
}
