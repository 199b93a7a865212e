package import ClusterModel

/// The language of a page.
package enum ReportLanguage: String, Hashable, Sendable, CaseIterable {
    case en, ko

    /// Translates a fixed text of a page from the English in the source code.
    package func localize(_ english: String) -> String { text(LocalizableMessage(english)) }

    /// Translates a message, and keeps its names and numbers unchanged.
    package func text(_ message: LocalizableMessage) -> String {
        if self == .en { return "\(message)" }
        if let korean = translation(of: message) ?? TranslationCatalog.korean.byPreviousID[message.id] {
            return MessageTemplate.fill(korean, with: message.parts.map(text))
        }
        if message.hasWords { return KoreanPlainTexts.translation(of: "\(message)") ?? "\(message)" }
        return zip(message.parts, message.literals.dropFirst()).reduce(message.literals[0]) { $0 + text($1.0) + $1.1 }
    }

    private func translation(of message: LocalizableMessage) -> String? {
        self == .en ? nil : [.page, .finding, .run].lazy.compactMap { TranslationCatalog.korean[$0][message.id] }.first
    }

    /// Returns the IDs of the messages that have no translation. Checks `message` and all messages nested in it. Names
    /// and commands need no translation, so they are ignored.
    package func untranslatedIDs(in message: LocalizableMessage) -> [String] {
        let own = self != .en && message.hasWords && translation(of: message) == nil ? [message.id] : []
        return message.parts.reduce(own) { found, part in
            if case .message(let inner) = part { found + untranslatedIDs(in: inner) } else { found }
        }
    }

    private func text(_ part: LocalizableMessage.InterpolatedArgument) -> String {
        switch part {
        case .name(let name): KoreanStoredFindings.value(name) ?? name
        case .message(let message): text(message)
        case .command(let command): "\(command)"
        }
    }

    /// Translates the name of a step of the built-in playbooks. Any other name stays as it is.
    package func stepName(_ name: String) -> String {
        self == .en
            ? name : TranslationCatalog.korean[.step][name] ?? TranslationCatalog.korean.byPreviousID[name] ?? name
    }

    /// Translates a formatted duration, such as `1 h 20 min` or `< 1 s`.
    package func duration(_ text: String) -> String {
        if self == .en { return text }
        let bound = text.hasPrefix("< ") ? "< " : ""
        return KoreanPlainTexts.duration(String(text.dropFirst(bound.count))).map { bound + $0 } ?? text
    }
}

extension LocalizableMessage {
    fileprivate var hasWords: Bool { literals.contains { $0.contains(where: \.isLetter) } }
}
