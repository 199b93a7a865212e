package import ClusterModel

/// The language of a page.
package enum ReportLanguage: String, Hashable, Sendable, CaseIterable {
    case en, ko

    /// A text of a page, which is written in English in the source.
    package func say(_ english: String) -> String { self == .en ? english : Korean.words[english] ?? tell(english) }

    /// A message whose names and numbers stay as they are.
    package func text(_ message: Message) -> String {
        guard let korean = translation(of: message) else { return "\(message)" }
        return message.parts.enumerated().reduce(korean) { result, part in
            result.replacing("$\(part.offset + 1)", with: text(part.element))
        }
    }

    private func translation(of message: Message) -> String? {
        self == .en ? nil : Korean.words[message.id] ?? KoreanFindings.words[message.id]
    }

    /// The ids of what can only be said in English, without names and commands.
    package func untold(in message: Message) -> [String] {
        let hasWords = message.words.contains { $0.contains(where: \.isLetter) }
        let own = self != .en && hasWords && translation(of: message) == nil ? [message.id] : []
        return message.parts.reduce(own) { found, part in
            if case .message(let inner) = part { found + untold(in: inner) } else { found }
        }
    }

    private func text(_ part: Message.Part) -> String {
        switch part {
        case .name(let name): Korean.length(name) ?? Korean.terms[name] ?? name
        case .message(let message): text(message)
        case .command(let command): "\(command)"
        }
    }

    /// A text with something in each `…`; the translation calls the parts `$1`, `$2` and so on.
    func say(_ english: String, _ parts: [Markup]) -> Markup {
        guard self == .ko, let korean = Korean.words[english] else {
            let pieces = english.split(separator: "…", omittingEmptySubsequences: false).map {
                "\(String($0))" as Markup
            }
            return zip(pieces, parts + [""]).map { $0 + $1 }.joined
        }
        return parts.enumerated().reduce("\(korean)") { text, part in
            Markup(raw: text.text.replacing("$\(part.offset + 1)", with: part.element.text))
        }
    }

    /// What a run or a tool has said, where it is known how to say it.
    package func tell(_ text: String) -> String { self == .en ? text : KoreanPhrases.translation(of: text) ?? text }
}
