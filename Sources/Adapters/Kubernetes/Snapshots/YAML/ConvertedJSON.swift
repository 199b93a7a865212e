/// The JSON text that is written for a YAML snapshot.
struct ConvertedJSON {
    /// Only the first `count` bytes are JSON. The rest is free space, so that most writes need no allocation.
    private var storage: [UInt8] = []
    private(set) var count = 0

    func withBytes<Value>(_ body: (UnsafeBufferPointer<UInt8>) throws -> Value) rethrows -> Value {
        try storage.withUnsafeBufferPointer { try body(UnsafeBufferPointer(rebasing: $0[..<count])) }
    }

    mutating func truncate(to length: Int) { count = min(count, length) }

    @inline(__always)
    mutating func append(_ character: Unicode.Scalar) { append(byte: UInt8(ascii: character)) }

    mutating func append(word: StaticString) {
        word.withUTF8Buffer { for byte in $0 { append(byte: byte) } }
    }

    /// Writes a YAML scalar that has no quotation marks. A number becomes a string, because the parser reads all
    /// scalars as text.
    @inline(__always)
    mutating func append(plain text: UnsafeBufferPointer<UInt8>, mayNeedEscapes: Bool = true) {
        if text.count <= 5, let word = Self.literal(text) { return append(word: word) }
        append(string: text, mayNeedEscapes: mayNeedEscapes)
    }

    @inline(__always)
    mutating func append(string text: UnsafeBufferPointer<UInt8>, mayNeedEscapes: Bool = true) {
        if mayNeedEscapes { return append(escaping: text) }
        reserve(text.count + 2)
        let start = count
        storage.withUnsafeMutableBytes { target in
            target[start] = UInt8(ascii: "\"")
            UnsafeMutableRawBufferPointer(rebasing: target[(start + 1)...])
                .copyMemory(from: UnsafeRawBufferPointer(text))
            target[start + 1 + text.count] = UInt8(ascii: "\"")
        }
        count += text.count + 2
    }

    private mutating func append(escaping text: UnsafeBufferPointer<UInt8>) {
        append("\"")
        for byte in text {
            switch byte {
            case UInt8(ascii: "\""), UInt8(ascii: "\\"):
                append("\\")
                append(byte: byte)
            case ..<0x20:
                append(word: byte < 0x10 ? "\\u000" : "\\u00")
                for digit in String(byte, radix: 16).utf8 { append(byte: digit) }
            default: append(byte: byte)
            }
        }
        append("\"")
    }

    private static func literal(_ text: UnsafeBufferPointer<UInt8>) -> StaticString? {
        switch JSONStringSlice(raw: text, hasEscapes: false) {
        case _ where text.isEmpty: "null"
        case _ where text.count == 1: text[0] == UInt8(ascii: "~") ? "null" : nil
        case "null", "Null", "NULL": "null"
        case "true", "True", "TRUE": "true"
        case "false", "False", "FALSE": "false"
        default: nil
        }
    }

    @inline(__always)
    private mutating func append(byte: UInt8) {
        reserve(1)
        storage[count] = byte
        count += 1
    }

    @inline(__always)
    private mutating func reserve(_ length: Int) {
        if count + length > storage.count { grow(by: length) }
    }

    private mutating func grow(by length: Int) { storage += repeatElement(0, count: max(length, 4096)) }
}
