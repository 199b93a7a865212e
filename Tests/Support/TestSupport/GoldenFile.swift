package import Foundation
package import Testing

/// Text that is compared with a file in the folder `Golden` beside the tests.
///
/// With `EVENKEEL_RECORD=1` in the environment the file is written anew, and the test fails so that nobody forgets it.
package enum GoldenFile {
    /// - Parameter test: the file of the test.
    package static func folder(beside test: String = #filePath) -> URL {
        URL(filePath: test).deletingLastPathComponent().appending(path: "Golden")
    }

    /// - Parameters:
    ///   - name: of the file.
    ///   - test: the file of the test.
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

    /// Of all files that begin so.
    package static func names(startingWith prefix: String, beside test: String = #filePath) throws -> Set<String> {
        let names = try FileManager.default.contentsOfDirectory(atPath: folder(beside: test).path)
        return Set(names.filter { $0.hasPrefix(prefix) })
    }
}
