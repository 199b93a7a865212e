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
        try expect(text, isAt: folder(beside: test).appending(path: name), sourceLocation: sourceLocation)
    }

    /// Compares text with a file anywhere in the project, such as a generated page of the manual.
    package static func expect(_ text: String, isAt file: URL, sourceLocation: SourceLocation = #_sourceLocation) throws
    {
        if ProcessInfo.processInfo.environment["EVENKEEL_RECORD"] == "1" {
            try Data(text.utf8).write(to: file)
            Issue.record("recorded \(file.lastPathComponent)", sourceLocation: sourceLocation)
            return
        }
        let recorded = String(decoding: try Data(contentsOf: file), as: UTF8.self)
        #expect(text == recorded, "differs from \(file.path)", sourceLocation: sourceLocation)
    }
}
