package import Foundation

/// A JSON value of the Docker Engine API, including all keys that Evenkeel does not know.
///
/// The unknown keys matter when Evenkeel updates a Swarm service. If a key were dropped, the service would lose that
/// setting, and all its tasks would be replaced.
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

    /// The encoded JSON. Keys are sorted, so equal values give equal bytes.
    package var data: Data {
        get throws {
            let encoder = JSONEncoder()
            encoder.outputFormatting = [.sortedKeys, .withoutEscapingSlashes]
            return try encoder.encode(self)
        }
    }

    /// The value for a key, or `null` if the key is missing. Setting `null` removes the key.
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
    /// The string value. Empty if the JSON value is not a string.
    package var text: String { if case .string(let text) = self { text } else { "" } }
    package var isTrue: Bool { self == .bool(true) }
    /// The integer value. Zero if the JSON value is missing or is not an integer, because the Docker API omits fields
    /// that are zero.
    package var intValue: Int64 {
        switch self {
        case .integer(let number): number
        case .unsigned(let number): Int64(clamping: number)
        case .number(let number): Int64(exactly: number.rounded()) ?? 0
        default: 0
        }
    }
    /// The elements of an array as strings. An element of another kind becomes an empty string.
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
