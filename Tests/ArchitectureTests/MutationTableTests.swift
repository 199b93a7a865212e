import Foundation
import TestSupport
import Testing

/// Checks that the table of `make mutations` still matches the sources, because that target runs rarely.
struct MutationTableTests {
    @Test func `each mutated condition occurs exactly once in its file`() throws {
        let table = try Project.text(of: "scripts/mutations.txt")
        let rows = table.split(separator: "\n").filter { !$0.hasPrefix("#") }.map { $0.split(separator: " ¦ ") }
        #expect(rows.count >= 25)
        for row in rows {
            try #require(row.count == 4, "\(row)")
            let source = try Project.text(of: "Sources/\(row[1])")
            #expect(source.ranges(of: row[2]).count == 1, "\(row[1]): \(row[2])")
        }
    }
}
