/// Splits a line of an SSH configuration file into words, in the same way as OpenSSH.
struct SSHConfigLineScanner {
    /// The unread bytes. Nil after the last word was read.
    private(set) var rest: ArraySlice<UInt8>?

    init(_ bytes: some Sequence<UInt8>) {
        var bytes = Array(bytes)
        while let last = bytes.last, Self.isBlank(last) || last == 0x0C { bytes.removeLast() }
        rest = bytes[...]
    }

    var isEmpty: Bool { rest?.isEmpty != false }

    /// The rest of the line, without leading blanks and equals signs.
    var text: String {
        String(decoding: (rest ?? []).drop { Self.isBlank($0) || $0 == UInt8(ascii: "=") }, as: UTF8.self)
    }

    /// Reads the next word. A word ends at a blank, an equals sign or a closing double quote.
    mutating func nextWord() -> String? {
        guard let line = rest else { return nil }
        let ends: (UInt8) -> Bool = { Self.isBlank($0) || $0 == UInt8(ascii: "=") || $0 == UInt8(ascii: "\"") }
        guard let end = line.firstIndex(where: ends) else {
            rest = nil
            return String(decoding: line, as: UTF8.self)
        }
        if line[end] == UInt8(ascii: "\"") { return quotedWord(from: end, in: line) }
        rest = line[(end + 1)...].drop(while: Self.isBlank)
        if line[end] != UInt8(ascii: "="), rest?.first == UInt8(ascii: "=") {
            rest = rest?.dropFirst().drop(while: Self.isBlank)
        }
        return String(decoding: line[..<end], as: UTF8.self)
    }

    private mutating func quotedWord(from start: Int, in line: ArraySlice<UInt8>) -> String? {
        let inside = line[(start + 1)...]
        guard let end = inside.firstIndex(of: UInt8(ascii: "\"")) else {
            rest = nil
            return nil
        }
        rest = inside[(end + 1)...].drop(while: Self.isBlank)
        return String(decoding: line[..<start] + inside[..<end], as: UTF8.self)
    }

    /// Returns the remaining words, without a trailing comment. Handles single quotes, double quotes and backslashes as
    /// OpenSSH does for most options.
    ///
    /// - Returns: nil if a quote is not closed.
    func remainingWords() -> [String]? {
        var words: [String] = []
        var rest = (rest ?? []).drop(while: Self.isSeparator)
        while let first = rest.first, first != UInt8(ascii: "#") {
            guard let word = Self.nextWord(&rest) else { return nil }
            words.append(word)
            rest = rest.drop(while: Self.isSeparator)
        }
        return words
    }

    private static func nextWord(_ rest: inout ArraySlice<UInt8>) -> String? {
        var word: [UInt8] = []
        var quote: UInt8?
        while let byte = rest.first, quote != nil || !isSeparator(byte) {
            rest = rest.dropFirst()
            if byte == UInt8(ascii: "\\"), let next = rest.first, escapes(next, isQuoted: quote != nil) {
                word.append(next)
                rest = rest.dropFirst()
            } else if byte == quote {
                quote = nil
            } else if quote == nil, isQuote(byte) {
                quote = byte
            } else {
                word.append(byte)
            }
        }
        return quote == nil ? String(decoding: word, as: UTF8.self) : nil
    }

    private static func escapes(_ byte: UInt8, isQuoted: Bool) -> Bool {
        isQuote(byte) || byte == UInt8(ascii: "\\") || (!isQuoted && byte == UInt8(ascii: " "))
    }

    private static func isQuote(_ byte: UInt8) -> Bool { byte == UInt8(ascii: "\"") || byte == UInt8(ascii: "'") }

    private static func isSeparator(_ byte: UInt8) -> Bool { byte == UInt8(ascii: " ") || byte == UInt8(ascii: "\t") }

    private static func isBlank(_ byte: UInt8) -> Bool {
        isSeparator(byte) || byte == UInt8(ascii: "\r") || byte == UInt8(ascii: "\n")
    }
}
