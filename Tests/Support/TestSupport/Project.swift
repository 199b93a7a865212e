package import Foundation

/// Finds the project's files, so that no test depends on the folder in which its source file lies.
package enum Project {
    /// The nearest folder above this file that has `Package.swift`.
    private static let root: URL = {
        var folder = URL(filePath: #filePath).deletingLastPathComponent()
        while !FileManager.default.fileExists(atPath: folder.appending(path: "Package.swift").path) {
            precondition(folder.path != "/", "no folder above \(#filePath) has a Package.swift")
            folder.deleteLastPathComponent()
        }
        return folder
    }()

    /// - Parameter path: of a file or folder, from the project's root, such as `docs/rbac.yaml`.
    package static func file(_ path: String) -> URL { root.appending(path: path) }

    /// Copies a file or folder of the project. `FileManager` would copy its owner too, which a user namespace refuses.
    package static func copy(_ path: String, to destination: String) throws {
        let code = try ChildProcess.run("/bin/cp", ["-R", file(path).path, destination], environment: [:])
        guard code == 0 else { throw CocoaError(.fileWriteUnknown, userInfo: [NSFilePathErrorKey: destination]) }
    }

    package static func text(of path: String) throws -> String { try String(contentsOf: file(path), encoding: .utf8) }
}
