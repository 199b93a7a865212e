import Testing

/// Comments name their subject, and use the words of the glossary in `CONTRIBUTING.md`.
struct CommentWordsTests {
    private static let retiredWords: Set = [
        "somebody", "nobody", "whoever", "anybody", "everybody", "campaign", "campaigns", "serviced", "patience",
    ]

    @Test(arguments: ["Sources", "Tests", "Benchmarks"])
    func `no comment has a retired word outside code and quotes`(folder: String) throws {
        var count = 0
        for file in try SourceFile.all(in: folder) {
            for (index, line) in file.lines.enumerated() where line.drop(while: \.isWhitespace).hasPrefix("//") {
                count += 1
                let parts = line.split(omittingEmptySubsequences: false) { $0 == "`" || $0 == "\"" }
                let prose = stride(from: 0, to: parts.count, by: 2).map { parts[$0].lowercased() }
                let words = prose.flatMap { $0.split { !$0.isLetter } }.map(String.init)
                #expect(Self.retiredWords.intersection(words) == [], "\(file.path):\(index + 1)")
            }
        }
        #expect(count > 100)
    }
}
