/// A text whose names and numbers stand apart from its words: screens see what two of them have in common, and pages can say it in
/// another language.
///
/// `"\(pod) has no controller"` makes one whose `id` is `… has no controller`.
package struct Message: Sendable {
    /// What stands in a gap between the words.
    package indirect enum Part: Sendable {
        /// A name or a number.
        case name(String)
        case message(Message)
        /// What to type.
        case command(Message)
    }

    /// What stands before, between and behind the parts: one more than there are of these.
    package private(set) var words: [String]
    package private(set) var parts: [Part]

    package init(words: [String] = [""], parts: [Part] = []) {
        (self.words, self.parts) = (words, parts)
    }

    /// A finished text, such as a row of a table has it.
    package init(_ text: String) { self.init(words: [text]) }

    /// The English words with `…` for each part, by which a translation is found.
    package var id: String { words.joined(separator: "…") }

    package var isEmpty: Bool { parts.isEmpty && words.allSatisfy(\.isEmpty) }
}

extension Message: CustomStringConvertible {
    /// In English.
    package var description: String {
        zip(parts, words.dropFirst()).reduce(words[0]) { $0 + "\($1.0)" + $1.1 }
    }

    /// What to type, where it ends with that.
    package var command: String? {
        guard words.last == "", case .command(let command) = parts.last else { return nil }
        return "\(command)"
    }
}

extension Message.Part: CustomStringConvertible {
    package var description: String {
        switch self {
        case .name(let name): name
        case .message(let message), .command(let message): message.description
        }
    }
}

/// Two are the same if they read the same.
extension Message: Hashable {
    package static func == (one: Message, other: Message) -> Bool { one.description == other.description }
    package func hash(into hasher: inout Hasher) { hasher.combine(description) }
}

extension Message: ExpressibleByStringInterpolation {
    package struct StringInterpolation: StringInterpolationProtocol {
        fileprivate var message = Message()

        package init(literalCapacity: Int, interpolationCount: Int) {
            message.words.reserveCapacity(interpolationCount + 1)
            message.parts.reserveCapacity(interpolationCount)
        }

        package mutating func appendLiteral(_ text: String) { message.words[message.words.count - 1] += text }

        /// A name or a number.
        package mutating func appendInterpolation(_ name: some CustomStringConvertible) { append(.name("\(name)")) }
        package mutating func appendInterpolation(_ message: Message) { append(.message(message)) }

        /// What to type. It ends its sentence.
        package mutating func appendInterpolation(command: Message) { append(.command(command)) }

        /// `1 pod`, `2 pods`.
        package mutating func appendInterpolation(_ count: Int, _ noun: String) {
            let one = Message("1 \(noun)")
            append(.message(count == 1 ? one : Message(words: ["", " \(noun)s"], parts: [.name("\(count)")])))
        }

        private mutating func append(_ part: Part) {
            message.parts.append(part)
            message.words.append("")
        }
    }

    package init(stringLiteral text: String) { self.init(text) }
    package init(stringInterpolation text: StringInterpolation) { self = text.message }
}

extension Message {
    package static func + (one: Message, other: Message) -> Message {
        var sum = one
        sum += other
        return sum
    }

    package static func += (one: inout Message, other: Message) {
        one.words[one.words.count - 1] += other.words[0]
        one.words += other.words.dropFirst()
        one.parts += other.parts
    }

    /// With other words, and the same names and numbers.
    package func mapWords(_ change: (String) -> String) -> Message {
        mapParts(change, { $0 })
    }

    /// With `substitute` in place of a name, wherever it stands by itself.
    package func replacing(_ name: String, with substitute: String) -> Message {
        mapParts({ $0 }, { $0 == name ? substitute : $0 })
    }

    private func mapParts(_ change: (String) -> String, _ rename: (String) -> String) -> Message {
        let parts = parts.map { part -> Part in
            switch part {
            case .name(let name): .name(rename(name))
            case .message(let message): .message(message.mapParts(change, rename))
            case .command(let command): .command(command.mapParts(change, rename))
            }
        }
        return Message(words: words.map(change), parts: parts)
    }

    /// Whether the name stands in it by itself.
    package func mentions(_ name: String) -> Bool {
        parts.contains { part in
            switch part {
            case .name(let own): own == name
            case .message(let message), .command(let message): message.mentions(name)
            }
        }
    }
}

extension [Message] {
    package func joined(separator: String) -> Message {
        guard var sum = first else { return Message() }
        for message in dropFirst() { sum = "\(sum)\(Message(separator))\(message)" }
        return sum
    }
}
