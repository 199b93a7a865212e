/// A position in YAML of block style, with the token that begins there. Skips empty lines and comments.
struct BlockYAMLCursor {
    /// What begins at the cursor.
    enum Token {
        /// The `-` of a sequence.
        case item
        /// A scalar of printable ASCII without YAML escapes, followed by `:`.
        case key
        /// The same kind of scalar, followed by the end of the line. A plain one might continue on the next line.
        case plain, quoted
        case emptyMapping, emptySequence
        /// The line `---`.
        case documentStart
        case end
        /// Anything else, for example a block scalar, an anchor or a mistake.
        case other
    }

    let bytes: UnsafeBufferPointer<UInt8>
    private(set) var token = Token.end
    /// Where the token begins and ends. `end` is set only for the tokens that are read.
    private(set) var start = 0
    private(set) var end = 0
    /// The column of `start`, counted from 0. It is -1 at the end of a document, which closes all collections.
    private(set) var column = -1
    /// The text of a key or scalar, without quotation marks.
    private(set) var text = UnsafeBufferPointer<UInt8>(start: nil, count: 0)
    private(set) var textNeedsJSONEscapes = false

    /// libYAML refuses a key that is longer than 1,024 characters.
    private static var maxKeyBytes: Int { 1000 }

    init(_ bytes: UnsafeBufferPointer<UInt8>, at lineStart: Int) {
        self.bytes = bytes
        move(toLineAt: lineStart)
    }

    /// Moves to the next token.
    ///
    /// - Returns: true if that token is on the same line.
    @discardableResult
    mutating func advance() -> Bool {
        let next = bytes.endOfBlanks(from: end)
        if let line = startOfLine(after: next) {
            move(toLineAt: line)
            return false
        }
        column += next - start
        start = next
        token = readToken()
        return true
    }

    /// Moves to the first token in this line or a later one.
    mutating func move(toLineAt lineStart: Int) {
        var line = lineStart
        start = bytes.endOfBlanks(from: line)
        while start < bytes.count, let next = startOfLine(after: byte(start) == "#" ? endOfComment : start) {
            line = next
            start = bytes.endOfBlanks(from: line)
        }
        column = start - line
        token = start == bytes.count ? .end : (column == 0 ? readDocumentMarker() : nil) ?? readToken()
        if token == .end || token == .documentStart { column = -1 }
    }

    /// The end of the line at `offset`, and of all following lines that are empty or indented by more than `column`.
    func endOfEntry(at offset: Int, column: Int) -> Int {
        var index = offset
        while let lineEnd = bytes[index...].firstIndex(of: UInt8(ascii: "\n")) {
            index = bytes.endOfBlanks(from: lineEnd + 1)
            if index - (lineEnd + 1) <= column, startOfLine(after: index) == nil { return lineEnd + 1 }
        }
        return bytes.count
    }

    /// The byte at `index`. The end of the text looks like the end of a line.
    @inline(__always)
    private func byte(_ index: Int) -> Unicode.Scalar { index < bytes.count ? Unicode.Scalar(bytes[index]) : "\n" }

    /// Nil if no line ends at `index`.
    @inline(__always)
    private func startOfLine(after index: Int) -> Int? {
        if byte(index) == "\n" { return min(index + 1, bytes.count) }
        return byte(index) == "\r" && byte(index + 1) == "\n" ? min(index + 2, bytes.count) : nil
    }

    @inline(__always)
    private func isSeparator(at index: Int) -> Bool { byte(index) == " " || startOfLine(after: index) != nil }

    /// Stops early at a byte that is not printable ASCII, because YAML might refuse it or begin a new line there.
    private var endOfComment: Int { bytes[start...].firstIndex { $0 < 0x20 || $0 > 0x7E } ?? bytes.count }

    private mutating func readDocumentMarker() -> Token? {
        let first = byte(start)
        guard first == "-" || first == ".", byte(start + 1) == first, byte(start + 2) == first else { return nil }
        end = start + 3
        return first == "-" && startOfLine(after: end) != nil ? .documentStart : .other
    }

    private mutating func readToken() -> Token {
        switch byte(start) {
        case "-" where isSeparator(at: start + 1):
            end = start + 1
            return .item
        case "\"", "'": return readQuoted()
        case "{": return readEmptyCollection(.emptyMapping, closedBy: "}")
        case "[": return readEmptyCollection(.emptySequence, closedBy: "]")
        case "?", ":", ",", "]", "}", "#", "&", "*", "!", "|", ">", "%", "@", "`": return .other
        // This might be the merge key.
        case "<" where byte(start + 1) == "<": return .other
        default: return readPlain()
        }
    }

    private mutating func readEmptyCollection(_ token: Token, closedBy closing: Unicode.Scalar) -> Token {
        end = start + 2
        return byte(start + 1) == closing && startOfLine(after: end) != nil ? token : .other
    }

    private mutating func readPlain() -> Token {
        textNeedsJSONEscapes = false
        var index = bytes.endOfOrdinaryYAMLText(from: start)
        scanning: while true {
            switch byte(index) {
            case ":" where !isSeparator(at: index + 1), "#" where byte(index - 1) != " ", "'": break
            case "\"", "\\": textNeedsJSONEscapes = true
            default: break scanning
            }
            index = bytes.endOfOrdinaryYAMLText(from: index + 1)
        }
        guard index > start, byte(index - 1) != " " else { return .other }
        text = UnsafeBufferPointer(rebasing: bytes[start..<index])
        return finishScalar(.plain, at: index)
    }

    private mutating func readQuoted() -> Token {
        let quote = byte(start)
        textNeedsJSONEscapes = false
        var index = bytes.endOfOrdinaryYAMLText(from: start + 1)
        while byte(index) != quote {
            switch byte(index) {
            case ":", "#", "'": break
            case "\"" where quote == "'", "\\" where quote == "'": textNeedsJSONEscapes = true
            default: return .other
            }
            index = bytes.endOfOrdinaryYAMLText(from: index + 1)
        }
        text = UnsafeBufferPointer(rebasing: bytes[start + 1..<index])
        return finishScalar(.quoted, at: index + 1)
    }

    @inline(__always)
    private mutating func finishScalar(_ value: Token, at index: Int) -> Token {
        end = index
        if startOfLine(after: index) != nil { return value }
        guard byte(index) == ":", isSeparator(at: index + 1), index - start <= Self.maxKeyBytes else { return .other }
        end += 1
        return .key
    }
}
