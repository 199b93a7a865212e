/// Wraps text to the width of a terminal.
package enum TextWrapper {
    /// Breaks the text at spaces into lines of `width` columns. A longer word stays unbroken, so that it can be copied.
    ///
    /// `first` is the prefix of the first line, and `rest` of all other lines.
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

    /// Wraps several paragraphs, each in its own style.
    static func text(_ paragraphs: [(String, TextStyle)], width: Int, color: Bool) -> String {
        paragraphs.flatMap { text, style in
            lines(text, width: width).map { style.apply(to: $0, color: color) + "\n" }
        }.joined()
    }

    /// Wraps a comma-separated list of names to at most `maxLines` lines, ending with "and 3 more" if necessary.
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
        // Start with an upper bound for the number of names that fit. Each name takes at least one terminal column.
        var count = min(names.count, maxLines * max(1, width))
        var result = lines(count)
        while result.count > maxLines, count > 1 {
            count -= max(1, (result.count - maxLines) * count / (2 * result.count))
            result = lines(count)
        }
        return result
    }
}
