import Foundation
import Support

/// The folder with the whole output of a run's steps. It has a subfolder for each node.
package struct StepLogFolder: Sendable {
    private static let maxRuns = 20

    private let root: String
    package let path: String

    package init(of run: String, beside journal: String) {
        root = StateFolder.folder(of: journal) + "/logs"
        path = "\(root)/\(run.replacing("/", with: "-"))"
    }

    /// Deletes the logs of all but the latest runs. The ID of a run begins with its time.
    package func removeOldRuns() {
        for old in Self.names(in: root).filter({ $0.hasPrefix("run-") }).map({ "\(root)/\($0)" }).filter({ $0 != path })
            .dropLast(Self.maxRuns - 1)
        {
            tryOrLog { try FileManager.default.removeItem(atPath: old) }
        }
    }

    /// The node's log files, oldest first, relative to `path`.
    package func files(of node: String) -> [String] { Self.names(in: "\(path)/\(node)").map { "\(node)/\($0)" } }

    /// Nil if the file is gone. Its name might come from another computer, so it must not lead out of the folder.
    package func text(of file: String) -> String? {
        if file.split(separator: "/").contains("..") { return nil }
        return FileManager.default.contents(atPath: "\(path)/\(file)").map { String(decoding: $0, as: UTF8.self) }
    }

    private static func names(in folder: String) -> [String] {
        guard FileManager.default.fileExists(atPath: folder) else { return [] }
        return tryOrLog { try FileManager.default.contentsOfDirectory(atPath: folder).sorted() } ?? []
    }
}
