import Synchronization

/// Stores a value together with the ID and the values of each ``LocalizableMessage`` in it.
///
/// Each message stays in its place as English text, which scripts read. The value must be a JSON
/// object, and gets one more key if any of its messages has values.
package struct WithStoredMessages<Value> {
    package let value: Value

    package init(_ value: Value) { self.value = value }

    /// The journal takes the first of the sorted keys as the kind of an event, so this key must sort after all kinds.
    private enum CodingKeys: String, CodingKey { case wording }
}

extension WithStoredMessages: Encodable where Value: Encodable {
    package func encode(to encoder: any Encoder) throws {
        let table = MessageTable([])
        try MessageTable.$current.withValue(table) { try value.encode(to: encoder) }
        let messages = table.byText.withLock { $0.values.sorted() }
        if messages.isEmpty { return }
        var container = encoder.container(keyedBy: CodingKeys.self)
        try container.encode(messages.map(StoredMessage.init), forKey: .wording)
    }
}

extension WithStoredMessages: Decodable where Value: Decodable {
    package init(from decoder: any Decoder) throws {
        let stored = try decoder.container(keyedBy: CodingKeys.self).decodeIfPresent(
            [StoredMessage].self,
            forKey: .wording
        )
        value = try MessageTable.$current.withValue(stored.map { MessageTable($0.map(\.message)) }) {
            try Value(from: decoder)
        }
    }
}

extension LocalizableMessage: Codable {
    package init(from decoder: any Decoder) throws {
        let text = try decoder.singleValueContainer().decode(String.self)
        self = MessageTable.current?.byText.withLock { $0[text] } ?? LocalizableMessage(text)
    }

    package func encode(to encoder: any Encoder) throws {
        let text = description
        if !parts.isEmpty { MessageTable.current?.byText.withLock { $0[text] = self } }
        var container = encoder.singleValueContainer()
        try container.encode(text)
    }
}

/// The messages of the value that is being encoded or decoded, by their English text.
private final class MessageTable: Sendable {
    @TaskLocal static var current: MessageTable?

    let byText: Mutex<[String: LocalizableMessage]>

    init(_ messages: [LocalizableMessage]) { byText = Mutex(Dictionary(messages.map { ("\($0)", $0) }) { $1 }) }
}

/// A message with its `id` and `values`, or a value that is plain `text`.
private struct StoredMessage: Codable {
    var id: String?
    var values: [StoredMessage]?
    var text: String?

    var message: LocalizableMessage {
        let id = id ?? ""
        let literals = id.split(separator: "…", omittingEmptySubsequences: false).map(String.init)
        guard let values, literals.count == values.count + 1 else { return LocalizableMessage(id) }
        return LocalizableMessage(
            literals: literals,
            parts: values.map { value in value.text.map { .name($0) } ?? .message(value.message) }
        )
    }
}

extension StoredMessage {
    init(_ message: LocalizableMessage) {
        let values = message.parts.map { part in
            if case .message(let inner) = part { StoredMessage(inner) } else { StoredMessage(text: "\(part)") }
        }
        self.init(id: message.id, values: values.isEmpty ? nil : values)
    }
}
