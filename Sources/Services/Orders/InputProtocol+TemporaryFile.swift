import Foundation
import Subprocess
import Support
import SystemPackage

extension InputProtocol where Self == FileDescriptorInput {
    /// Provides a child process's standard input from an unnamed temporary file.
    ///
    /// A pipe is unsafe: if the child exits without reading it, the Subprocess library ends the Evenkeel process.
    static func file(of data: Data) throws -> Self {
        let path = FileManager.default.temporaryDirectory.appending(path: "evenkeel-\(UUID().uuidString)").path
        let file = try FileDescriptor.open(
            FilePath(path),
            .readWrite,
            options: [.create, .exclusiveCreate],
            permissions: .ownerReadWrite
        )
        do {
            try FileManager.default.removeItem(atPath: path)
            _ = try file.writeAll(data)
            try file.seek(offset: 0, from: .start)
        } catch {
            tryOrLog { try file.close() }
            throw error
        }
        return .fileDescriptor(file, closeAfterSpawningProcess: true)
    }
}
