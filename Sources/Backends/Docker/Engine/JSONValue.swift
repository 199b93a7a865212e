package import Foundation

/// An object of the Engine API as it came, with the keys that nobody here knows.
///
/// A service that is written back without one of its keys has lost it, and all of its tasks are replaced.
package enum JSONValue: Hashable, Sendable {
    case null
    case bool(Bool)
    case integer(Int64)
    case unsigned(UInt64)
    case number(Double)
    case string(String)
    case array([JSONValue])
    case object([String: JSONValue])

    package init(_ data: Data) throws { self = try JSONDecoder().decode(JSONValue.self, from: data) }

    /// What a request carries; equal values give equal text.
    package var data: Data {
        get throws {
            let encoder = JSONEncoder()
            encoder.outputFormatting = [.sortedKeys, .withoutEscapingSlashes]
            return try encoder.encode(self)
        }
    }

    /// The value under a key; `null` where there is none. Writing `null` takes the key away.
    package subscript(key: String) -> JSONValue {
        get { if case .object(let values) = self { values[key] ?? .null } else { .null } }
        set {
            var values = members
            values[key] = newValue == .null ? nil : newValue
            self = .object(values)
        }
    }

    package var members: [String: JSONValue] { if case .object(let values) = self { values } else { [:] } }
    package var elements: [JSONValue] { if case .array(let values) = self { values } else { [] } }
    /// Empty for all but strings.
    package var text: String { if case .string(let text) = self { text } else { "" } }
    package var isTrue: Bool { self == .bool(true) }
    /// Zero for all but numbers, as the API leaves zeros out.
    package var intValue: Int64 {
        switch self {
        case .integer(let number): number
        case .unsigned(let number): Int64(clamping: number)
        case .number(let number): Int64(exactly: number.rounded()) ?? 0
        default: 0
        }
    }
    /// The strings of a list or a map; others are left out.
    package var strings: [String] { elements.map(\.text) }
    package var labels: [String: String] { members.mapValues(\.text) }
}

extension JSONValue: Codable {
    package init(from decoder: any Decoder) throws {
        let container = try decoder.singleValueContainer()
        if let text = try? container.decode(String.self) {
            self = .string(text)
        } else if let values = try? container.decode([String: JSONValue].self) {
            self = .object(values)
        } else if let number = try? container.decode(Int64.self) {
            self = .integer(number)
        } else if let values = try? container.decode([JSONValue].self) {
            self = .array(values)
        } else if let flag = try? container.decode(Bool.self) {
            self = .bool(flag)
        } else if let number = try? container.decode(UInt64.self) {
            self = .unsigned(number)
        } else if let number = try? container.decode(Double.self) {
            self = .number(number)
        } else {
            self = .null
        }
    }

    package func encode(to encoder: any Encoder) throws {
        var container = encoder.singleValueContainer()
        switch self {
        case .null: try container.encodeNil()
        case .bool(let flag): try container.encode(flag)
        case .integer(let number): try container.encode(number)
        case .unsigned(let number): try container.encode(number)
        case .number(let number): try container.encode(number)
        case .string(let text): try container.encode(text)
        case .array(let values): try container.encode(values)
        case .object(let values): try container.encode(values)
        }
    }
}
