import Support

/// One `NAME=VALUE` line of a `.env` file.
///
/// A shell might read the same file, so quotes and comments are read as `sh` reads them. A line that a shell would
/// expand, or that has two meanings, is refused.
struct DotEnvLine {
    let name: String
    let value: String

    private static let advice = "enclose the value in single quotes"

    /// Nil for an empty line or a comment. Errors never quote the line, because it might contain a secret.
    init?(line: Substring) throws {
        var rest = line.drop(while: Self.isBlank)
        if rest.allSatisfy(\.isWhitespace) || rest.hasPrefix("#") { return nil }
        if let export = rest.prefixMatch(of: /export[ \t]+/) { rest = rest[export.range.upperBound...] }
        guard let sign = rest.firstIndex(of: "="), sign != rest.startIndex,
            !rest[..<sign].contains(where: \.isWhitespace)
        else { throw UserError("invalid line; use the form NAME=VALUE") }
        name = String(rest[..<sign])
        rest = rest[sign...].dropFirst()
        value = rest.hasPrefix("'") || rest.hasPrefix("\"") ? try Self.word(rest) : try Self.plain(rest)
    }

    private static func isBlank(_ character: Character) -> Bool { character == " " || character == "\t" }

    /// True if the text is empty, or contains only blanks and an optional `#` comment.
    private static func isEnd(_ text: Substring) -> Bool { text.wholeMatch(of: /[ \t]*|[ \t]+#.*/) != nil }

    /// True if the text begins with a variable or a command substitution that a shell would expand.
    private static func isExpansion(_ text: Substring) -> Bool {
        text.prefixMatch(of: /`|\$[A-Za-z0-9_{(@*#?$!\-]/) != nil
    }

    private static func plain(_ text: Substring) throws -> String {
        let value = text[..<(text.indices.first { isEnd(text[$0...]) } ?? text.endIndex)]
        let isOneWord = !value.replacing(/'[^']*'|"[^"]*"|\\./, with: "").contains(/[ \t&|<>()'"]/)
        // Reject a value with quotes or a backslash, because a shell would drop these characters.
        let hasQuoting = isOneWord && value.contains(/['"\\]/)
        // Reject `A=x # comment`. Docker reads the comment as a part of the value, and a shell does not.
        let hasComment = text[value.endIndex...].contains("#")
        // Reject a value that a shell would read differently. Examples are `A= x` (empty value), `A=~/x` (expanded
        // tilde), `A=x;` (dropped semicolon) and `A=x B=y` (second variable).
        let hasSyntax = value.contains(/^[ \t]|(^|:)~(\/|$)|;$|[ \t;][A-Za-z_][A-Za-z0-9_]*=/)
        let isAmbiguous = hasQuoting || hasComment || hasSyntax || value.indices.contains { isExpansion(value[$0...]) }
        if isAmbiguous { throw UserError("a shell would not read this value literally; \(advice)") }
        return String(value)
    }

    /// Parses one shell word, which can have several parts, as in `'it'\''s'`.
    private static func word(_ text: Substring) throws -> String {
        var (rest, value) = (text, "")
        var quote: Character?
        while quote != nil || !isEnd(rest) {
            if quote != "'", isExpansion(rest) {
                throw UserError("a shell would expand part of this value; \(advice)")
            }
            guard let character = rest.popFirst() else {
                throw UserError("unterminated quote; add the closing quote on the same line")
            }
            if character == quote {
                quote = nil
            } else if quote == nil, character == "'" || character == "\"" {
                quote = character
            } else if character == "\\", quote != "'", let next = rest.first, quote == nil || "$`\"\\".contains(next) {
                value.append(rest.removeFirst())
            } else if quote == nil, " \t;&|<>()\\".contains(character) {
                throw UserError("unexpected text after the value; \(advice)")
            } else {
                value.append(character)
            }
        }
        return value
    }
}
