import ClusterModel
import Foundation
import Testing

@testable import Kubernetes

/// A temporary folder that is created with its first file and deleted with this object. As a property of a suite, it is
/// new for each test.
final class ScratchFolder: Sendable {
    let url = FileManager.default.temporaryDirectory.appendingPathComponent("evenkeel-\(UUID().uuidString)")

    deinit { try? FileManager.default.removeItem(at: url) }

    @discardableResult
    func write(_ name: String, _ bytes: some Sequence<UInt8>) throws -> String {
        let file = url.appendingPathComponent(name)
        try FileManager.default.createDirectory(at: file.deletingLastPathComponent(), withIntermediateDirectories: true)
        try Data(bytes).write(to: file)
        return file.path
    }

    @discardableResult
    func write(_ name: String, _ text: String) throws -> String { try write(name, Array(text.utf8)) }

    /// Reads a snapshot from files with these texts.
    func snapshot(_ texts: String...) throws -> Cluster {
        try SnapshotReader.read(paths: texts.enumerated().map { try write("\($0).json", $1) })
    }

    /// Returns the one-line error for a snapshot with these bytes. The file's path is replaced by `FILE`.
    func errorMessage(of bytes: some Sequence<UInt8>) throws -> String {
        let path = try write("0.json", bytes)
        let error = try #require(throws: SnapshotError.self) { try SnapshotReader.read(paths: [path]) }
        #expect(!error.description.contains("\n"))
        return error.description.replacing(path, with: "FILE")
    }
}
