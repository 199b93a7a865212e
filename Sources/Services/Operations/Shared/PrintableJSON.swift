import Foundation
import Support

package enum PrintableJSON {
    /// Encodes JSON in the form that all commands print: indented, with sorted keys.
    package static func text(of value: some Encodable) throws -> String {
        let encoder = JSONEncoder()
        encoder.outputFormatting = [.prettyPrinted, .sortedKeys, .withoutEscapingSlashes]
        let text = String(decoding: try encoder.encode(value), as: UTF8.self)
        // Look for control characters, which a terminal would interpret. They occur only inside JSON strings, so `\u`
        // escapes can safely replace them.
        let isPlain =
            TerminalSafeText.isPlainASCII(text)
            || text.unicodeScalars.allSatisfy { $0 == "\n" || !TerminalSafeText.isControl($0) }
        return isPlain ? text : text.unicodeScalars.map(escaped).joined()
    }

    private static func escaped(_ scalar: Unicode.Scalar) -> String {
        if scalar == "\n" || !TerminalSafeText.isControl(scalar) { return String(scalar) }
        let digits = String(scalar.value, radix: 16)
        return "\\u" + String(repeating: "0", count: 4 - digits.count) + digits
    }
}
