/// Running text in lines of a terminal's width.
package enum TextWrapper {
    /// Breaks at spaces; a word that is longer than a line keeps one to itself, so that it can be copied.
    ///
    /// - Parameters:
    ///   - width: of the whole line, in columns.
    ///   - first: what the first line begins with.
    ///   - rest: what every other line begins with.
    package static func lines(_ text: String, width: Int, first: String = "", rest: String = "") -> [String] {
        var lines = [first]
        var isEmpty = true
        for word in TerminalText.sanitized(text).split(separator: " ") {
            let line = lines[lines.count - 1]
            let remainingWidth = width - TerminalText.width(line) - (isEmpty ? 0 : 1)
            if isEmpty || TerminalText.width(String(word)) <= remainingWidth {
                lines[lines.count - 1] += isEmpty ? String(word) : " \(word)"
            } else {
                lines.append("\(rest)\(word)")
            }
            isEmpty = false
        }
        return lines
    }

    /// Paragraphs, each in its own style.
    static func text(_ paragraphs: [(String, TextStyle)], width: Int, color: Bool) -> String {
        paragraphs.flatMap { text, style in
            lines(text, width: width).map { style.apply(to: $0, color: color) + "\n" }
        }.joined()
    }

    /// Names with commas between them, as many as `most` lines hold; `more` says what becomes of the others.
    package static func list(
        _ names: [String],
        width: Int,
        indent: String,
        maxLines: Int? = nil,
        more: (Int) -> String = { "and \($0) more" }
    ) -> [String] {
        let rest = String(repeating: " ", count: TerminalText.width(indent))
        func lines(_ count: Int) -> [String] {
            var words = names.prefix(count).map { $0.replacing(" ", with: "\u{A0}") }
            let missing = names.count - count
            if let last = words.popLast() {
                words = words.map { "\($0)," } + [last] + (missing > 0 ? [more(missing)] : [])
            }
            return Self.lines(words.joined(separator: " "), width: width, first: indent, rest: rest)
                .map { $0.replacing("\u{A0}", with: " ") }
        }
        guard let maxLines else { return lines(names.count) }
        // No line holds more names than it has columns.
        var count = min(names.count, maxLines * max(1, width))
        var result = lines(count)
        while result.count > maxLines, count > 1 {
            count -= max(1, (result.count - maxLines) * count / (2 * result.count))
            result = lines(count)
        }
        return result
    }
}
