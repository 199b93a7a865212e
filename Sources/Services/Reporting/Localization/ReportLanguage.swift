package import ClusterModel

/// The language of a page.
package enum ReportLanguage: String, Hashable, Sendable, CaseIterable {
    case en, ko

    /// A text of a page, which is written in English in the source.
    package func localize(_ english: String) -> String {
        self == .en ? english : KoreanPageTexts.translations[english] ?? translate(english)
    }

    /// A message whose names and numbers stay as they are.
    package func text(_ message: LocalizableMessage) -> String {
        guard let korean = translation(of: message) else { return "\(message)" }
        return message.parts.enumerated().reduce(korean) { result, part in
            result.replacing("$\(part.offset + 1)", with: text(part.element))
        }
    }

    private func translation(of message: LocalizableMessage) -> String? {
        self == .en ? nil : KoreanPageTexts.translations[message.id] ?? KoreanFindings.translations[message.id]
    }

    /// The ids of what can only be said in English, without names and commands.
    package func untranslatedIDs(in message: LocalizableMessage) -> [String] {
        let hasWords = message.literals.contains { $0.contains(where: \.isLetter) }
        let own = self != .en && hasWords && translation(of: message) == nil ? [message.id] : []
        return message.parts.reduce(own) { found, part in
            if case .message(let inner) = part { found + untranslatedIDs(in: inner) } else { found }
        }
    }

    private func text(_ part: LocalizableMessage.InterpolatedArgument) -> String {
        switch part {
        case .name(let name): KoreanPageTexts.duration(name) ?? KoreanPageTexts.terms[name] ?? name
        case .message(let message): text(message)
        case .command(let command): "\(command)"
        }
    }

    /// A text with something in each `…`; the translation calls the parts `$1`, `$2` and so on.
    func localize(_ english: String, _ parts: [HTMLMarkup]) -> HTMLMarkup {
        guard self == .ko, let korean = KoreanPageTexts.translations[english] else {
            let pieces = english.split(separator: "…", omittingEmptySubsequences: false).map {
                "\(String($0))" as HTMLMarkup
            }
            return zip(pieces, parts + [""]).map { $0 + $1 }.joined
        }
        return parts.enumerated().reduce("\(korean)") { text, part in
            HTMLMarkup(raw: text.text.replacing("$\(part.offset + 1)", with: part.element.text))
        }
    }

    /// What a run or a tool has said, where it is known how to say it.
    package func translate(_ text: String) -> String {
        self == .en ? text : KoreanPhrases.translation(of: text) ?? text
    }
}
