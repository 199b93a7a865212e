/// Finds the string literals of Swift source text, in the form of message IDs: each interpolation is `…`.
struct StringLiteralScanner {
    /// Each literal, with the names of the calls that enclose it. Literals that `+` joins are one.
    private(set) var literals: [(id: String, calls: [String])] = []
    private let bytes: [UInt8]
    private var index = 0

    init(_ source: some StringProtocol) {
        bytes = Array(source.utf8)
        while index < bytes.count { scanCode(in: []) }
    }

    private mutating func skip(_ text: String) -> Bool {
        guard bytes[index...].starts(with: text.utf8) else { return false }
        index += text.utf8.count
        return true
    }

    private mutating func skipBlanks() { while index < bytes.count, bytes[index] <= 32 { index += 1 } }

    /// Reads up to the parenthesis that ends the present call.
    private mutating func scanCode(in calls: [String]) {
        var wordStart = index
        while index < bytes.count {
            index += 1
            switch bytes[index - 1] {
            case 65...90, 97...122: continue
            case UInt8(ascii: ")"): return
            case UInt8(ascii: "("):
                scanCode(in: calls + [String(decoding: bytes[wordStart..<index - 1], as: UTF8.self)])
            case UInt8(ascii: "\""): scanLiteral(in: calls)
            case UInt8(ascii: "/") where skip("/"): while index < bytes.count, bytes[index] != 10 { index += 1 }
            default: break
            }
            wordStart = index
        }
    }

    private mutating func scanLiteral(in calls: [String]) {
        let isMultiline = skip("\"\"")
        if isMultiline { skipBlanks() }
        var id: [UInt8] = []
        while index < bytes.count, isMultiline || bytes[index] != 10 {
            if bytes[index] == UInt8(ascii: "\\") {
                id += scanEscape(in: calls).utf8
            } else if bytes[index] == UInt8(ascii: "\""), skip(isMultiline ? "\"\"\"" : "\"") {
                if isMultiline || !skipJoin() { break }
            } else {
                id.append(bytes[index])
                index += 1
            }
        }
        while isMultiline, let last = id.last, last <= 32 { id.removeLast() }
        literals.append((String(decoding: id, as: UTF8.self), calls))
    }

    private mutating func scanEscape(in calls: [String]) -> String {
        index += 1
        if skip("(") {
            scanCode(in: calls)
            return "…"
        }
        if skip("\n") {
            skipBlanks()
            return ""
        }
        return [("u{201C}", "“"), ("u{201D}", "”"), ("\"", "\""), ("\\", "\\")].first { skip($0.0) }?.1 ?? ""
    }

    private mutating func skipJoin() -> Bool {
        skipBlanks()
        return skip("+ \"")
    }
}
