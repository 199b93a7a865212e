/// JSON with places in its texts that a message fills: `{{node}}`.
package indirect enum HookTemplate: Hashable, Sendable {
    case text(String)
    case integer(Int)
    case number(Double)
    case boolean(Bool)
    case null
    case list([HookTemplate])
    case object([String: HookTemplate])

    /// What a message may have to say.
    package static let placeholders = [
        "event", "run", "cluster", "at", "text", "wave", "node", "reason", "nodesDone", "nodesTotal", "secondsDown",
        "maintenance", "outcome",
        "next",
    ]

    /// With every place filled; what a message does not say leaves nothing.
    package func filled(with values: [String: String]) -> HookTemplate {
        switch self {
        case .text(let text): .text(Self.fill(text, with: values))
        case .list(let items): .list(items.map { $0.filled(with: values) })
        case .object(let entries): .object(entries.mapValues { $0.filled(with: values) })
        case .integer, .number, .boolean, .null: self
        }
    }

    /// In one pass, so that a value that looks like a place stays as it is.
    private static func fill(_ text: String, with values: [String: String]) -> String {
        parts(of: text).map { part in part.isPlace ? values[part.text, default: ""] : part.text }.joined()
    }

    /// The text cut at its places; an opening that nothing closes is text.
    static func parts(of text: String) -> [(text: String, isPlace: Bool)] {
        var parts: [(text: String, isPlace: Bool)] = []
        var rest = text[...]
        while let start = rest.firstRange(of: "{{"), let end = rest[start.upperBound...].firstRange(of: "}}") {
            parts.append((String(rest[..<start.lowerBound]), false))
            let name = rest[start.upperBound..<end.lowerBound].filter { !$0.isWhitespace }
            parts.append((String(name), true))
            rest = rest[end.upperBound...]
        }
        return parts + [(String(rest), false)]
    }
}

extension HookTemplate: Encodable {
    package func encode(to encoder: any Encoder) throws {
        var container = encoder.singleValueContainer()
        switch self {
        case .text(let text): try container.encode(text)
        case .integer(let value): try container.encode(value)
        case .number(let value): try container.encode(value)
        case .boolean(let value): try container.encode(value)
        case .null: try container.encodeNil()
        case .list(let items): try container.encode(items)
        case .object(let entries): try container.encode(entries)
        }
    }
}
