import ClusterModel
import Support

/// A JSON key or string in the input buffer. Compared in place, and converted to a `String` only on demand.
struct JSONStringSlice {
    /// The bytes between the quotation marks. Escapes are not decoded, but are known to be valid.
    let raw: UnsafeBufferPointer<UInt8>
    let hasEscapes: Bool

    var text: String {
        let unescaped = hasEscapes ? tryOrLog { try JSONCursor(raw).unescape(raw) } : nil
        return unescaped ?? String(decoding: raw, as: UTF8.self)
    }

    @inline(__always)
    static func ~= (name: StaticString, span: JSONStringSlice) -> Bool { span.is(name) }

    @inline(__always)
    func `is`(_ name: StaticString) -> Bool {
        if hasEscapes { return text == name.description }
        guard name.hasPointerRepresentation, raw.count == name.utf8CodeUnitCount else { return false }
        for index in 0..<raw.count where raw[index] != name.utf8Start[index] { return false }
        return true
    }

    /// Parses the API's usual timestamp format, `2026-12-17T06:41:04Z`. Nil for any other text.
    var instant: Instant? {
        guard raw.count == 20, raw[19] == UInt8(ascii: "Z") else { return nil }
        func number(_ range: Range<Int>) -> Int64 {
            range.reduce(0) { $0 * 10 + Int64(raw[$1] &- UInt8(ascii: "0")) }
        }
        return Instant(
            date: (number(0..<4), number(5..<7), number(8..<10)),
            time: (number(11..<13), number(14..<16), number(17..<19))
        )
    }

    static func == (left: JSONStringSlice, right: JSONStringSlice) -> Bool {
        left.hasEscapes || right.hasEscapes ? left.text == right.text : left.raw.equals(right.raw)
    }

    func `is`(_ name: String) -> Bool {
        hasEscapes ? text == name : raw.count == name.utf8.count && raw.elementsEqual(name.utf8)
    }
}
