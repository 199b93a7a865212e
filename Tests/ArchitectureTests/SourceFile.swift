import Foundation
import TestSupport
import Testing

/// A Swift file of the project, as text.
struct SourceFile {
    /// The path from the project's root.
    let path: String
    let text: String

    /// Reads all Swift files below a folder. A folder without any fails the test, so that a move cannot disable a rule.
    static func all(in folder: String) throws -> [SourceFile] {
        let names = try FileManager.default.subpathsOfDirectory(atPath: Project.file(folder).path)
        let paths = names.filter { $0.hasSuffix(".swift") }.sorted().map { "\(folder)/\($0)" }
        try #require(!paths.isEmpty, "\(folder) has no Swift file")
        return try paths.map { SourceFile(path: $0, text: try Project.text(of: $0)) }
    }

    var lines: [Substring] { text.split(separator: "\n", omittingEmptySubsequences: false) }

    var imports: Set<String> {
        Set(
            lines.compactMap { line in
                let words = line.split(separator: " ", maxSplits: 2)
                guard let index = words.firstIndex(of: "import"), index + 1 < words.count else { return nil }
                return String(words[index + 1])
            }
        )
    }

}
