import Foundation
import Testing

/// `make mutations` runs seldom, so its table is kept up to date here.
struct MutationTableTests {
    private let project = URL(filePath: #filePath).appending(path: "../../..").standardized

    @Test func `each condition that is made wrong stands once in its file`() throws {
        let table = try String(contentsOf: project.appending(path: "Tests/Lab/mutations.txt"), encoding: .utf8)
        let rows = table.split(separator: "\n").filter { !$0.hasPrefix("#") }.map { $0.split(separator: " ¦ ") }
        #expect(rows.count >= 25)
        for row in rows {
            try #require(row.count == 4, "\(row)")
            let source = try String(contentsOf: project.appending(path: "Sources/\(row[1])"), encoding: .utf8)
            #expect(source.ranges(of: row[2]).count == 1, "\(row[1]): \(row[2])")
        }
    }
}
