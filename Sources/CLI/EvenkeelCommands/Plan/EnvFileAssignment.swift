import Support

/// A line of NAME=VALUE in a file that a shell may read too. The value is the one that `sh` gives, or the line is refused.
///
/// A value without quotes that is no single word for a shell, such as `two words` or `a&b`, has only one meaning, and is
/// taken as it stands.
struct EnvFileAssignment {
    let name: String
    let value: String

    private static let advice = "put the value between single quotes"

    /// - Returns: nil for an empty line or a comment.
    /// - Throws: ``Ports/Objection`` that has no part of the line in it.
    init?(line: Substring) throws {
        var rest = line.drop(while: Self.isBlank)
        if rest.allSatisfy(\.isWhitespace) || rest.hasPrefix("#") { return nil }
        if let export = rest.prefixMatch(of: /export[ \t]+/) { rest = rest[export.range.upperBound...] }
        guard let sign = rest.firstIndex(of: "="), sign != rest.startIndex,
            !rest[..<sign].contains(where: \.isWhitespace)
        else { throw UserError("is not of the form NAME=VALUE: correct it") }
        name = String(rest[..<sign])
        rest = rest[sign...].dropFirst()
        value = rest.hasPrefix("'") || rest.hasPrefix("\"") ? try Self.word(rest) : try Self.plain(rest)
    }

    private static func isBlank(_ character: Character) -> Bool { character == " " || character == "\t" }

    /// Whether nothing follows but blanks and a comment.
    private static func isEnd(_ text: Substring) -> Bool { text.wholeMatch(of: /[ \t]*|[ \t]+#.*/) != nil }

    /// Whether a shell would put a variable or the output of a command in place of the beginning of this text.
    private static func isExpansion(_ text: Substring) -> Bool {
        text.prefixMatch(of: /`|\$[A-Za-z0-9_{(@*#?$!\-]/) != nil
    }

    private static func plain(_ text: Substring) throws -> String {
        let value = text[..<(text.indices.first { isEnd(text[$0...]) } ?? text.endIndex)]
        let isOneWord = !value.replacing(/'[^']*'|"[^"]*"|\\./, with: "").contains(/[ \t&|<>()'"]/)
        // A shell would drop quotes or a backslash.
        let hasQuoting = isOneWord && value.contains(/['"\\]/)
        // Older releases took a comment for a part of the value, and a secret must not change without a word.
        let hasComment = text[value.endIndex...].contains("#")
        // A shell would see an empty value, replace a tilde, drop a semicolon, or set a second name.
        let hasSyntax = value.contains(/^[ \t]|(^|:)~(\/|$)|;$|[ \t;][A-Za-z_][A-Za-z0-9_]*=/)
        let isAmbiguous = hasQuoting || hasComment || hasSyntax || value.indices.contains { isExpansion(value[$0...]) }
        if isAmbiguous { throw UserError("a shell would not take this value as it stands: \(advice)") }
        return String(value)
    }

    /// Reads one word of a shell, which may have several parts, as `'it'\''s'`.
    private static func word(_ text: Substring) throws -> String {
        var (rest, value) = (text, "")
        var quote: Character?
        while quote != nil || !isEnd(rest) {
            if quote != "'", isExpansion(rest) {
                throw UserError("a shell would replace a part of this value: \(advice)")
            }
            guard let character = rest.popFirst() else {
                throw UserError("a quote is not closed on this line: close it")
            }
            if character == quote {
                quote = nil
            } else if quote == nil, character == "'" || character == "\"" {
                quote = character
            } else if character == "\\", quote != "'", let next = rest.first, quote == nil || "$`\"\\".contains(next) {
                value.append(rest.removeFirst())
            } else if quote == nil, " \t;&|<>()\\".contains(character) {
                throw UserError("more text follows the value: \(advice)")
            } else {
                value.append(character)
            }
        }
        return value
    }
}
