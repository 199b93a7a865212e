/// Text of others on a terminal, which would obey the control characters in it.
package enum TerminalSafeText {
    /// The text with a sign in the place of each control character, so that nothing in it hides, moves or colours what stands
    /// there. Line ends and tabs stay.
    package static func of(_ text: String) -> String {
        if text.utf8.allSatisfy({ $0 >= 0x20 && $0 < 0x7F || $0 == 0x0A || $0 == 0x09 }) { return text }
        var result = String.UnicodeScalarView()
        // As scalars, since a carriage return and a line feed are one character.
        var previous: Unicode.Scalar?
        for scalar in text.unicodeScalars {
            if previous == "\r", scalar != "\n" { result.append(contentsOf: symbol(for: "\r").unicodeScalars) }
            previous = scalar
            if scalar == "\r" { continue }
            let isSafe = scalar == "\n" || scalar == "\t" || !isControl(scalar)
            if isSafe { result.append(scalar) } else { result.append(contentsOf: symbol(for: scalar).unicodeScalars) }
        }
        if previous == "\r" { result.append(contentsOf: symbol(for: "\r").unicodeScalars) }
        return String(result)
    }

    /// Whether a terminal obeys it in place of showing it: control characters, and marks that turn the direction of what follows.
    package static func isControl(_ scalar: Unicode.Scalar) -> Bool {
        // Nearly all text is ASCII, and a look into the tables of Unicode takes ten times as long.
        if scalar.value < 0x7F { return scalar.value < 0x20 }
        return switch scalar.properties.generalCategory {
        case .control, .lineSeparator, .paragraphSeparator: true
        case .format: (0x202A...0x202E).contains(scalar.value) || (0x2066...0x2069).contains(scalar.value)
        default: false
        }
    }

    /// Unicode has pictures for the characters of ASCII.
    private static func symbol(for scalar: Unicode.Scalar) -> String {
        switch scalar.value {
        case 0..<0x20: String(Unicode.Scalar(0x2400 + scalar.value) ?? "?")
        case 0x7F: "\u{2421}"
        default: "<U+\(String(scalar.value, radix: 16, uppercase: true))>"
        }
    }
}
