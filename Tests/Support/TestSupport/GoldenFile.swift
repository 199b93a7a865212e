package import Foundation
package import Testing

/// Compares text with a file in the `Golden` folder next to the test.
///
/// With `EVENKEEL_RECORD=1`, the file is rewritten. The test then fails, so that the variable is not left on by
/// mistake.
package enum GoldenFile {
    /// - Parameter test: The path of the test's source file.
    package static func folder(beside test: String = #filePath) -> URL {
        URL(filePath: test).deletingLastPathComponent().appending(path: "Golden")
    }

    /// - Parameters:
    ///   - name: The name of the golden file.
    ///   - test: The path of the test's source file.
    package static func expect(
        _ text: String,
        is name: String,
        beside test: String = #filePath,
        sourceLocation: SourceLocation = #_sourceLocation
    ) throws {
        let file = folder(beside: test).appending(path: name)
        if ProcessInfo.processInfo.environment["EVENKEEL_RECORD"] == "1" {
            try Data(text.utf8).write(to: file)
            Issue.record("recorded \(name)", sourceLocation: sourceLocation)
            return
        }
        let recorded = String(decoding: try Data(contentsOf: file), as: UTF8.self)
        #expect(text == recorded, "differs from Golden/\(name)", sourceLocation: sourceLocation)
    }

    /// The names of all golden files that start with `prefix`.
    package static func names(startingWith prefix: String, beside test: String = #filePath) throws -> Set<String> {
        let names = try FileManager.default.contentsOfDirectory(atPath: folder(beside: test).path)
        return Set(names.filter { $0.hasPrefix(prefix) })
    }
}
