import Foundation
import Subprocess
import Support
import SystemPackage

extension InputProtocol where Self == FileDescriptorInput {
    /// What a program reads from its standard input, out of a file without a name.
    ///
    /// Subprocess ends this process if the other one ends before it has read all from a pipe, as it does when a run is stopped.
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
