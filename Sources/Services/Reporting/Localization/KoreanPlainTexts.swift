/// Translates English text that has no ID, such as an error or a finding in a plan file.
///
/// The messages that have an ID serve as patterns. The phrases are those that contain another text, or that have no ID.
enum KoreanPlainTexts {
    /// Translates a phrase or a duration, including the values in its placeholders. Single words stay unchanged,
    /// because they might be names, such as node names.
    static func translation(of text: String) -> String? {
        if let length = duration(text) { return length }
        if let finding = KoreanStoredFindings.translation(of: text) { return finding }
        for phrase in phrases {
            guard let parts = phrase.parts(of: text) else { continue }
            return MessageTemplate.fill(phrase.translation, with: parts.map { translation(of: $0) ?? $0 })
        }
        // A known phrase can follow the name of a node, a run or an order.
        let name = text.prefix { $0 != " " }
        guard name.hasSuffix(":") else { return nil }
        return translation(of: String(text.dropFirst(name.count + 1))).map { "\(name) \($0)" }
    }

    private static let phrases = TranslationCatalog.korean.templates(in: .phrase)

    /// Translates a duration such as `1 h 20 min`. Nil if the text is not a duration.
    static func duration(_ text: String) -> String? {
        if let gap = text.firstRange(of: " to ") {
            let ends = [text[..<gap.lowerBound], text[gap.upperBound...]].compactMap { duration(String($0)) }
            return ends.count == 2 ? ends.joined(separator: "~") : nil
        }
        let words = text.split(separator: " ").map(String.init)
        guard !words.isEmpty, words.count % 2 == 0 else { return nil }
        var parts: [String] = []
        for index in stride(from: 0, to: words.count, by: 2) {
            guard Double(words[index]) != nil, let unit = TranslationCatalog.korean[.unit][words[index + 1]] else {
                return nil
            }
            parts.append(words[index] + unit)
        }
        return parts.joined(separator: " ")
    }
}
