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

    var instant: Instant? { Instant(text: text) }

    func `is`(_ name: String) -> Bool {
        hasEscapes ? text == name : raw.count == name.utf8.count && raw.elementsEqual(name.utf8)
    }
}
