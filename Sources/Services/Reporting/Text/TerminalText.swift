import Support

/// Measures, truncates and sanitizes text for a terminal.
package enum TerminalText {
    /// Replaces line breaks and other control characters with spaces, so that the terminal does not interpret them.
    package static func sanitized(_ text: String) -> String {
        guard text.unicodeScalars.contains(where: TerminalSafeText.isControl) else { return text }
        return String(String.UnicodeScalarView(text.unicodeScalars.map { TerminalSafeText.isControl($0) ? " " : $0 }))
    }

    /// Returns the text's width in columns. Combining marks take none, and East Asian wide characters and emoji take
    /// two.
    package static func width(_ text: String) -> Int {
        // Fast path for ASCII: a big plan names thousands of nodes and pods.
        let isPlain = text.utf8.allSatisfy { $0 >= 0x20 && $0 < 0x7F }
        return isPlain ? text.utf8.count : text.reduce(0) { $0 + width(of: $1) }
    }

    /// Truncates the text to `width` columns, and ends it with `…` if something was removed.
    package static func truncated(_ text: String, to width: Int) -> String {
        guard Self.width(text) > width else { return text }
        var result = ""
        var used = 1
        for character in text {
            used += Self.width(of: character)
            if used > width { break }
            result.append(character)
        }
        return width > 0 ? result + "…" : ""
    }

    private static func width(of character: Character) -> Int {
        guard let first = character.unicodeScalars.first else { return 0 }
        switch first.properties.generalCategory {
        case .nonspacingMark, .enclosingMark, .format, .control: return 0
        default: break
        }
        let isEmoji = first.properties.isEmojiPresentation || character.unicodeScalars.contains { $0.value == 0xFE0F }
        return isEmoji || wideRanges.contains { $0.contains(first.value) } ? 2 : 1
    }

    /// The wide (W) and fullwidth (F) ranges of Unicode's EastAsianWidth.txt, merged into whole blocks.
    private static let wideRanges: [ClosedRange<UInt32>] = [
        0x1100...0x115F, 0x2E80...0x303E, 0x3041...0x33FF, 0x3400...0x4DBF, 0x4E00...0x9FFF, 0xA000...0xA4CF,
        0xA960...0xA97C, 0xAC00...0xD7A3, 0xF900...0xFAFF, 0xFE30...0xFE6F, 0xFF01...0xFF60, 0xFFE0...0xFFE6,
        0x1F300...0x1F64F, 0x1F900...0x1F9FF, 0x20000...0x3FFFD,
    ]
}
