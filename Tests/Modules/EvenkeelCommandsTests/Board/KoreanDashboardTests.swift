import Foundation
import Reporting
import TestSupport
import Testing

/// Checks that every text of the dashboard has a Korean translation.
struct KoreanDashboardTests {
    /// The source files that contain the dashboard's texts, each with the start and end of the relevant part.
    private static let sources = [
        (
            "Sources/CLI/EvenkeelCommands/Run/Output/RunLogFormatter.swift", "private func line(for event",
            "private func details"
        ),
        ("Sources/Services/Execution/NodeStatusText.swift", "package func text(of", "private func withProcessNote("),
    ]

    @Test(arguments: sources) func `every line of the log and of the nodes is also there in Korean`(
        path: String,
        start: String,
        end: String
    ) throws {
        let text = try Project.text(of: path)
        let first = try #require(text.firstRange(of: start))
        let part = text[first.upperBound...].prefix(upTo: try #require(text.firstRange(of: end)).lowerBound)
        // Skips literals that begin with a space, because they only continue another text.
        let lines = Self.literals(in: String(part)).filter { $0.count > 3 && $0.first != " " }
        #expect(lines.count > 10)
        for line in lines {
            #expect(KoreanProgressTranslations.translation(of: line) != nil, "\u{201C}\(line)\u{201D}")
        }
    }

    @Test func `a translation keeps names and numbers, and an unknown text has no translation`() {
        #expect(
            KoreanProgressTranslations.translation(of: "worker-1: skipped: is at v1.36.2 already")
                == "worker-1: 건너뜀: 이미 v1.36.2 버전입니다"
        )
        #expect(KoreanProgressTranslations.translation(of: "the disk is full") == nil)
    }

    /// The string literals in `source`, with each interpolation replaced by `x`.
    private static func literals(in source: String) -> [String] {
        var found: [String] = []
        var text: String?
        var depth = 0
        var last: Character = " "
        for character in source.replacing(#"\u{201C}"#, with: "“").replacing(#"\u{201D}"#, with: "”") {
            defer { last = character }
            if depth > 0 {
                depth += character == "(" ? 1 : character == ")" ? -1 : 0
            } else if character == "\"" {
                if let whole = text { found.append(whole) }
                text = text == nil ? "" : nil
            } else if text != nil, last == "\\", character == "(" {
                text?.removeLast()
                text?.append("x")
                depth = 1
            } else if text != nil {
                text?.append(character)
            }
        }
        return found
    }
}
