import Foundation
import Subprocess
import Support
import SystemPackage

extension InputProtocol where Self == FileDescriptorInput {
    /// Provides a child process's standard input from an unnamed temporary file.
    ///
    /// A pipe is not safe here. A child can exit before it has read all its input, for example when a run is stopped.
    /// With a pipe, the Subprocess library would then end the Evenkeel process.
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
