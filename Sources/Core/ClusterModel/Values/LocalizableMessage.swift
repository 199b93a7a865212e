/// A text whose names and numbers stand apart from its words: screens see what two of them have in common, and pages can say it in
/// another language.
///
/// `"\(pod) has no controller"` makes one whose `id` is `… has no controller`.
package struct LocalizableMessage: Sendable {
    /// What stands in a gap between the words.
    package indirect enum InterpolatedArgument: Sendable {
        /// A name or a number.
        case name(String)
        case message(LocalizableMessage)
        /// What to type.
        case command(LocalizableMessage)
    }

    /// What stands before, between and behind the parts: one more than there are of these.
    package private(set) var literals: [String]
    package private(set) var parts: [InterpolatedArgument]

    package init(literals: [String] = [""], parts: [InterpolatedArgument] = []) {
        (self.literals, self.parts) = (literals, parts)
    }

    /// A finished text, such as a row of a table has it.
    package init(_ text: String) { self.init(literals: [text]) }

    /// The English words with `…` for each part, by which a translation is found.
    package var id: String { literals.joined(separator: "…") }

    package var isEmpty: Bool { parts.isEmpty && literals.allSatisfy(\.isEmpty) }
}

extension LocalizableMessage: CustomStringConvertible {
    /// In English.
    package var description: String {
        zip(parts, literals.dropFirst()).reduce(literals[0]) { $0 + "\($1.0)" + $1.1 }
    }

    /// What to type, where it ends with that.
    package var command: String? {
        guard literals.last == "", case .command(let command) = parts.last else { return nil }
        return "\(command)"
    }
}

extension LocalizableMessage.InterpolatedArgument: CustomStringConvertible {
    package var description: String {
        switch self {
        case .name(let name): name
        case .message(let message), .command(let message): message.description
        }
    }
}

/// Two are the same if they read the same.
extension LocalizableMessage: Hashable {
    package static func == (one: LocalizableMessage, other: LocalizableMessage) -> Bool {
        one.description == other.description
    }
    package func hash(into hasher: inout Hasher) { hasher.combine(description) }
}

extension LocalizableMessage: ExpressibleByStringInterpolation {
    package struct StringInterpolation: StringInterpolationProtocol {
        fileprivate var message = LocalizableMessage()

        package init(literalCapacity: Int, interpolationCount: Int) {
            message.literals.reserveCapacity(interpolationCount + 1)
            message.parts.reserveCapacity(interpolationCount)
        }

        package mutating func appendLiteral(_ text: String) { message.literals[message.literals.count - 1] += text }

        /// A name or a number.
        package mutating func appendInterpolation(_ name: some CustomStringConvertible) { append(.name("\(name)")) }
        package mutating func appendInterpolation(_ message: LocalizableMessage) { append(.message(message)) }

        /// What to type. It ends its sentence.
        package mutating func appendInterpolation(command: LocalizableMessage) { append(.command(command)) }

        /// `1 pod`, `2 pods`.
        package mutating func appendInterpolation(_ count: Int, _ noun: String) {
            let one = LocalizableMessage("1 \(noun)")
            append(
                .message(
                    count == 1 ? one : LocalizableMessage(literals: ["", " \(noun)s"], parts: [.name("\(count)")])
                )
            )
        }

        private mutating func append(_ part: InterpolatedArgument) {
            message.parts.append(part)
            message.literals.append("")
        }
    }

    package init(stringLiteral text: String) { self.init(text) }
    package init(stringInterpolation text: StringInterpolation) { self = text.message }
}

extension LocalizableMessage {
    package static func + (one: LocalizableMessage, other: LocalizableMessage) -> LocalizableMessage {
        var sum = one
        sum += other
        return sum
    }

    package static func += (one: inout LocalizableMessage, other: LocalizableMessage) {
        one.literals[one.literals.count - 1] += other.literals[0]
        one.literals += other.literals.dropFirst()
        one.parts += other.parts
    }

    /// With other words, and the same names and numbers.
    package func mapLiterals(_ change: (String) -> String) -> LocalizableMessage {
        mapParts(change, { $0 })
    }

    /// With `substitute` in place of a name, wherever it stands by itself.
    package func replacing(_ name: String, with substitute: String) -> LocalizableMessage {
        mapParts({ $0 }, { $0 == name ? substitute : $0 })
    }

    private func mapParts(_ change: (String) -> String, _ rename: (String) -> String) -> LocalizableMessage {
        let parts = parts.map { part -> InterpolatedArgument in
            switch part {
            case .name(let name): .name(rename(name))
            case .message(let message): .message(message.mapParts(change, rename))
            case .command(let command): .command(command.mapParts(change, rename))
            }
        }
        return LocalizableMessage(literals: literals.map(change), parts: parts)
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

extension [LocalizableMessage] {
    package func joined(separator: String) -> LocalizableMessage {
        guard var sum = first else { return LocalizableMessage() }
        for message in dropFirst() { sum = "\(sum)\(LocalizableMessage(separator))\(message)" }
        return sum
    }
}
