/// The words of one block of a page: a paragraph, a list item, a heading or a table row.
package struct MarkdownTextBlock: Sendable {
    package struct Word: Sendable {
        package let text: String
        package let line: Int
    }

    package let isProse: Bool
    package let words: [Word]

    /// A sentence ends at `.`, `!` or `?`, unless a lowercase letter follows.
    package var sentences: [[Word]] {
        var sentences: [[Word]] = []
        var sentence: [Word] = []
        for (index, word) in words.enumerated() {
            sentence.append(word)
            let mark = word.text.last { !"\"\u{201D})*".contains($0) } ?? " "
            let next = words[(index + 1)...].first?.text.first { $0.isLetter || $0.isNumber }
            guard next == nil || ".!?".contains(mark) && next?.isLowercase == false else { continue }
            sentences.append(sentence)
            sentence = []
        }
        return sentences
    }

    /// Text in backticks counts as the single word `Code`. Link targets are ignored.
    fileprivate init(_ lines: [MarkdownPage.Line]) {
        var isCode = false
        isProse = lines.first?.kind == .prose
        words = lines.flatMap { line in
            var text = ""
            for character in Self.item(in: line.text) ?? line.text[...] {
                if character == "`" {
                    isCode.toggle()
                    text += isCode ? "Code" : ""
                } else if !isCode {
                    text.append(character)
                }
            }
            if text.contains("](") { text = text.replacing(/\]\([^)]*\)/, with: "") }
            return text.split(separator: " ")
                .filter { $0.contains { $0.isLetter || $0.isNumber } }
                .map { Word(text: String($0), line: line.number) }
        }
    }

    fileprivate static func begins(with line: MarkdownPage.Line) -> Bool {
        line.kind != .prose || item(in: line.text) != nil
    }

    /// The text after a list marker. Nil if the line is not a list item.
    private static func item(in line: String) -> Substring? {
        let text = line.drop { $0 == " " }
        let number = text.prefix(while: \.isNumber)
        let mark = ["- ", "* ", "\(number). "].first(where: text.hasPrefix)
        return mark.map { text.dropFirst($0.count) }
    }
}

extension MarkdownPage {
    /// The text blocks of the page, without code and images.
    package var passages: [MarkdownTextBlock] {
        var passages: [[Line]] = [[]]
        for line in lines {
            if MarkdownTextBlock.begins(with: line) { passages.append([]) }
            if [.prose, .heading, .table].contains(line.kind) { passages[passages.count - 1].append(line) }
        }
        return passages.filter { !$0.isEmpty }.map(MarkdownTextBlock.init)
    }
}
