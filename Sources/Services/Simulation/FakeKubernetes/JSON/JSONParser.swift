/// A JSON syntax error, worded like that of the real API server.
package struct JSONSyntaxError: Error, Equatable, CustomStringConvertible {
    package var description: String
}

/// A strict JSON parser for UTF-8 bytes. Allows at most 512 levels of nesting.
///
/// Foundation's parsers accept a trailing comma, which the real API server refuses. With them, the fake cluster would
/// hide that mistake in the requests that Evenkeel writes as text.
struct JSONParser {
    private let bytes: [UInt8]
    private var position = 0
    private var depth = 0

    static func parse(_ bytes: [UInt8]) throws(JSONSyntaxError) -> FakeAPIJSONValue {
        var parser = JSONParser(bytes: bytes)
        let value = try parser.value()
        parser.skipSpace()
        guard parser.position == bytes.count else { throw parser.unexpected("after top-level value") }
        return value
    }

    private init(bytes: [UInt8]) { self.bytes = bytes }

    private var current: UInt8? { position < bytes.count ? bytes[position] : nil }

    private mutating func skipSpace() {
        while let byte = current, byte == 0x20 || byte == 0x0A || byte == 0x0D || byte == 0x09 { position += 1 }
    }

    private func unexpected(_ context: String) -> JSONSyntaxError {
        guard let current else { return JSONSyntaxError(description: "unexpected end of JSON input") }
        let shown = current < 0x80 ? String(UnicodeScalar(current)) : "\\x" + String(current, radix: 16)
        return JSONSyntaxError(description: "invalid character '\(shown)' \(context)")
    }

    private mutating func value() throws(JSONSyntaxError) -> FakeAPIJSONValue {
        skipSpace()
        switch current {
        case UInt8(ascii: "{"): return try nested { parser throws(JSONSyntaxError) in try parser.object() }
        case UInt8(ascii: "["): return try nested { parser throws(JSONSyntaxError) in try parser.array() }
        case UInt8(ascii: "\""): return .string(try string())
        case UInt8(ascii: "t"): return try literal("true", .bool(true))
        case UInt8(ascii: "f"): return try literal("false", .bool(false))
        case UInt8(ascii: "n"): return try literal("null", .null)
        default: return try number()
        }
    }

    private mutating func nested(
        _ body: (inout JSONParser) throws(JSONSyntaxError) -> FakeAPIJSONValue
    ) throws(JSONSyntaxError) -> FakeAPIJSONValue {
        depth += 1
        guard depth <= 512 else { throw JSONSyntaxError(description: "exceeded max depth") }
        position += 1
        let value = try body(&self)
        depth -= 1
        return value
    }

    private mutating func literal(_ text: String, _ value: FakeAPIJSONValue) throws(JSONSyntaxError) -> FakeAPIJSONValue
    {
        for byte in text.utf8 {
            guard current == byte else { throw unexpected("in literal \(text)") }
            position += 1
        }
        return value
    }

    private mutating func object() throws(JSONSyntaxError) -> FakeAPIJSONValue {
        var members: [(String, FakeAPIJSONValue)] = []
        skipSpace()
        if consume("}") { return .object(JSONObject()) }
        while true {
            skipSpace()
            guard current == UInt8(ascii: "\"") else { throw unexpected("looking for beginning of object key string") }
            let key = try string()
            skipSpace()
            guard consume(":") else { throw unexpected("after object key") }
            members.append((key, try value()))
            skipSpace()
            if consume("}") { return .object(JSONObject(members)) }
            guard consume(",") else { throw unexpected("after object key:value pair") }
        }
    }

    private mutating func array() throws(JSONSyntaxError) -> FakeAPIJSONValue {
        var elements: [FakeAPIJSONValue] = []
        skipSpace()
        if consume("]") { return .array([]) }
        while true {
            elements.append(try value())
            skipSpace()
            if consume("]") { return .array(elements) }
            guard consume(",") else { throw unexpected("after array element") }
        }
    }

    private mutating func consume(_ character: Unicode.Scalar) -> Bool {
        guard current == UInt8(ascii: character) else { return false }
        position += 1
        return true
    }

    private mutating func number() throws(JSONSyntaxError) -> FakeAPIJSONValue {
        let start = position
        while let byte = current, isNumeric(byte) { position += 1 }
        guard start < position else { throw unexpected("looking for beginning of value") }
        let text = String(decoding: bytes[start..<position], as: UTF8.self)
        if let integer = Int64(text) { return .integer(integer) }
        guard let number = Double(text), number.isFinite else {
            throw JSONSyntaxError(description: "invalid number \(text)")
        }
        return .number(number)
    }

    private func isNumeric(_ byte: UInt8) -> Bool {
        switch byte {
        case UInt8(ascii: "0")...UInt8(ascii: "9"), UInt8(ascii: "-"), UInt8(ascii: "+"), UInt8(ascii: "."),
            UInt8(ascii: "e"), UInt8(ascii: "E"):
            true
        default: false
        }
    }
}

// MARK: - Strings

extension JSONParser {
    private mutating func string() throws(JSONSyntaxError) -> String {
        position += 1
        var text: [UInt8] = []
        var runStart = position
        while let byte = current {
            switch byte {
            case UInt8(ascii: "\""):
                text += bytes[runStart..<position]
                position += 1
                return String(decoding: text, as: UTF8.self)
            case UInt8(ascii: "\\"):
                text += bytes[runStart..<position]
                position += 1
                text += try escape()
                runStart = position
            case 0..<0x20: throw unexpected("in string literal")
            default: position += 1
            }
        }
        throw unexpected("in string literal")
    }

    private mutating func escape() throws(JSONSyntaxError) -> [UInt8] {
        guard let byte = current else { throw unexpected("in string escape code") }
        let simple: [UInt8: UInt8] = [
            UInt8(ascii: "n"): 0x0A, UInt8(ascii: "t"): 0x09, UInt8(ascii: "r"): 0x0D, UInt8(ascii: "b"): 0x08,
            UInt8(ascii: "f"): 0x0C, UInt8(ascii: "\""): 0x22, UInt8(ascii: "\\"): 0x5C, UInt8(ascii: "/"): 0x2F,
        ]
        if let plain = simple[byte] {
            position += 1
            return [plain]
        }
        guard byte == UInt8(ascii: "u") else { throw unexpected("in string escape code") }
        position += 1
        return Array(String(Character(try escapedScalar())).utf8)
    }

    /// Parses one or two `\u` escapes into a scalar. A lone surrogate becomes U+FFFD, as in the real API server.
    private mutating func escapedScalar() throws(JSONSyntaxError) -> Unicode.Scalar {
        let replacement: Unicode.Scalar = "\u{FFFD}"
        let first = try hexUnit()
        guard (0xD800..<0xDC00).contains(first) else { return Unicode.Scalar(first) ?? replacement }
        guard position + 1 < bytes.count, bytes[position] == UInt8(ascii: "\\"),
            bytes[position + 1] == UInt8(ascii: "u")
        else { return replacement }
        position += 2
        let second = try hexUnit()
        guard (0xDC00..<0xE000).contains(second) else { return replacement }
        return Unicode.Scalar(0x10000 + (first - 0xD800) << 10 + (second - 0xDC00)) ?? replacement
    }

    private mutating func hexUnit() throws(JSONSyntaxError) -> UInt32 {
        var unit: UInt32 = 0
        for _ in 0..<4 {
            guard let byte = current, let digit = UInt32(String(UnicodeScalar(byte)), radix: 16) else {
                throw unexpected("in \\u hexadecimal character escape")
            }
            unit = unit << 4 | digit
            position += 1
        }
        return unit
    }
}
