/// Removes comments and quoted text from a shell script.
enum ShellCommentAndQuoteStripper {
    /// Returns the lines of a script without comments and quoted text. Expansions such as `$NAME` are kept, even inside
    /// double quotes and here-documents.
    static func lines(of script: String) -> [String] {
        var scanner = Scanner()
        return script.split(omittingEmptySubsequences: false, whereSeparator: \.isNewline).map { scanner.code(of: $0) }
    }

    private struct Scanner {
        /// The open quotes and parentheses, innermost last.
        private var open: [Character] = []
        private var hereDocument: (end: Substring, isQuoted: Bool)?

        mutating func code(of line: Substring) -> String {
            if let (end, isQuoted) = hereDocument {
                if line.drop(while: \.isWhitespace) == end { hereDocument = nil }
                return isQuoted
                    ? ""
                    : line.matches(of: /\\.|\$\{[^}]*\}|\$\w+/).map(\.0).filter { $0.first == "$" }.joined(
                        separator: " "
                    )
            }
            var code = ""
            var rest = line
            while let character = rest.popFirst() {
                if open.last == "'" {
                    if character == "'" { open.removeLast() }
                } else if character == "\\" {
                    rest = rest.dropFirst()
                } else if open.last == "\"" {
                    code += inDoubleQuotes(character, &rest)
                } else if character == "#", code.last?.isWhitespace ?? true {
                    break
                } else {
                    inCode(character, before: rest, after: code.last)
                    code.append(character)
                }
            }
            return code
        }

        private mutating func inDoubleQuotes(_ character: Character, _ rest: inout Substring) -> String {
            if character == "\"" {
                open.removeLast()
                return "\""
            }
            guard character == "$", let expansion = rest.prefixMatch(of: /\(\(?|\{[^}"]*\}?|\w+/)?.0 else { return "" }
            rest = rest[expansion.endIndex...]
            if expansion.first == "(" { open += expansion }
            return "$\(expansion)" + (expansion.first == "(" ? "" : " ")
        }

        private mutating func inCode(_ character: Character, before rest: Substring, after previous: Character?) {
            switch character {
            case "'", "\"", "(": open.append(character)
            case ")" where open.last == "(": open.removeLast()
            case "<" where previous != "<":
                guard let match = rest.prefixMatch(of: /<-?\s*(['"\\]?)([A-Za-z_]\w*)/) else { return }
                hereDocument = (match.2, !match.1.isEmpty)
            default: break
            }
        }
    }
}
