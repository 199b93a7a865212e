/// A message for the user that keeps its fixed text and its arguments apart, so that it can be grouped and translated.
///
/// For example, `"\(pod) has no controller"` has the fixed text `… has no controller`.
package struct LocalizableMessage: Sendable {
    /// An interpolated argument.
    package indirect enum InterpolatedArgument: Sendable {
        /// An argument that is inserted into the message as it is, such as a pod name or a number.
        case name(String)
        case message(LocalizableMessage)
        /// A command for the user to type.
        case command(LocalizableMessage)
    }

    /// The fixed text before, between and after the arguments. Has one element more than `parts`.
    package private(set) var literals: [String]
    package private(set) var parts: [InterpolatedArgument]

    package init(literals: [String] = [""], parts: [InterpolatedArgument] = []) {
        (self.literals, self.parts) = (literals, parts)
    }

    /// Creates a message from a plain text without arguments.
    package init(_ text: String) { self.init(literals: [text]) }

    /// The translation key: the English text with `…` in place of each argument.
    package var id: String { literals.joined(separator: "…") }

    package var isEmpty: Bool { parts.isEmpty && literals.allSatisfy(\.isEmpty) }
}

extension LocalizableMessage: CustomStringConvertible {
    /// The English text.
    package var description: String {
        zip(parts, literals.dropFirst()).reduce(literals[0]) { $0 + "\($1.0)" + $1.1 }
    }

    /// The command at the end of the message. Nil if the message does not end with one.
    package var command: String? {
        guard literals.last == "" else { return nil }
        return switch parts.last {
        case .command(let command)?: "\(command)"
        case .message(let message)?: message.command
        case .name?, nil: nil
        }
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

/// Two messages are equal if their English texts are equal.
extension LocalizableMessage: Hashable, Comparable {
    package static func < (one: LocalizableMessage, other: LocalizableMessage) -> Bool {
        one.description < other.description
    }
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

        /// Appends an argument that is inserted into the message as it is, such as a pod name or a number.
        package mutating func appendInterpolation(_ name: some CustomStringConvertible) { append(.name("\(name)")) }
        package mutating func appendInterpolation(_ message: LocalizableMessage) { append(.message(message)) }

        @_disfavoredOverload package mutating func appendInterpolation(_ error: any Error) {
            append(.message(LocalizableMessage(String(describing: error))))
        }

        /// Appends a command for the user to type. The command must be the end of the sentence.
        package mutating func appendInterpolation(command: LocalizableMessage) { append(.command(command)) }

        /// Appends a count and its noun: `1 pod`, `2 pods`.
        package mutating func appendInterpolation(_ count: Int, _ noun: String) {
            let one = LocalizableMessage(literals: ["1 \(noun)"])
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

    /// Adds the detail after a colon.
    package func with(detail: (some CustomStringConvertible)?) -> LocalizableMessage {
        guard let detail else { return self }
        return if let message = detail as? LocalizableMessage { "\(self): \(message)" } else { "\(self): \(detail)" }
    }

    /// Changes the English text, for example to hide a secret. If it changes, the result keeps none of the values.
    package func mapText(_ change: (String) -> String) -> LocalizableMessage {
        let text = change(description)
        return text == description ? self : LocalizableMessage(text)
    }

    /// Replaces each message that equals `old`, at any depth.
    package func replacing(message old: LocalizableMessage, with new: LocalizableMessage) -> LocalizableMessage {
        if self == old { return new }
        let parts = parts.map { part -> InterpolatedArgument in
            if case .message(let inner) = part { .message(inner.replacing(message: old, with: new)) } else { part }
        }
        return LocalizableMessage(literals: literals, parts: parts)
    }

    /// Transforms the fixed text, and keeps the arguments.
    package func mapLiterals(_ change: (String) -> String) -> LocalizableMessage {
        mapParts(change, { $0 })
    }

    /// Replaces each argument that equals `name` with `substitute`.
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

    /// Whether an argument of the message equals `name`.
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
