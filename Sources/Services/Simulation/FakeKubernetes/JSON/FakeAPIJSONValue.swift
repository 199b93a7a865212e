/// A JSON value as the fake cluster stores it. Objects keep the order of their keys, and integers stay integers.
package enum FakeAPIJSONValue: Sendable {
    case null
    case bool(Bool)
    case integer(Int64)
    case number(Double)
    case string(String)
    case array([FakeAPIJSONValue])
    case object(JSONObject)
}

extension FakeAPIJSONValue: Equatable {
    /// Objects are equal regardless of the order of their keys. The integer 1 equals the number 1.0.
    package static func == (left: FakeAPIJSONValue, right: FakeAPIJSONValue) -> Bool {
        switch (left, right) {
        case (.null, .null): true
        case (.bool(let a), .bool(let b)): a == b
        case (.integer(let a), .integer(let b)): a == b
        case (.number(let a), .number(let b)): a == b
        case (.integer(let a), .number(let b)), (.number(let b), .integer(let a)): Double(a) == b
        case (.string(let a), .string(let b)): a == b
        case (.array(let a), .array(let b)): a == b
        case (.object(let a), .object(let b)): a == b
        default: false
        }
    }
}

// MARK: - Reading

extension FakeAPIJSONValue {
    package var string: String? {
        if case .string(let value) = self { value } else { nil }
    }

    package var integer: Int? {
        switch self {
        case .integer(let value): Int(value)
        case .number(let value): Int(exactly: value)
        default: nil
        }
    }

    package var bool: Bool? {
        if case .bool(let value) = self { value } else { nil }
    }

    package var array: [FakeAPIJSONValue]? {
        if case .array(let value) = self { value } else { nil }
    }

    package var object: JSONObject? {
        if case .object(let value) = self { value } else { nil }
    }

    package var isNull: Bool {
        if case .null = self { true } else { false }
    }

    /// The members of this JSON object that have a string value, in order. Empty if this value is not an object.
    package var stringMembers: [(key: String, value: String)] {
        (object?.members ?? []).compactMap { member in member.value.string.map { (member.key, $0) } }
    }

    /// Accesses a nested member by a path of keys. Nil if a key is missing. Assigning nil removes the member, and
    /// assigning a value creates missing parent objects.
    package subscript(_ keys: String...) -> FakeAPIJSONValue? {
        get { member(at: keys[...]) }
        set { setMember(newValue, at: keys[...]) }
    }

    private func member(at keys: ArraySlice<String>) -> FakeAPIJSONValue? {
        guard let first = keys.first else { return self }
        return object?[first]?.member(at: keys.dropFirst())
    }

    private mutating func setMember(_ value: FakeAPIJSONValue?, at keys: ArraySlice<String>) {
        guard let first = keys.first else {
            self = value ?? .null
            return
        }
        if value == nil, object?[first] == nil { return }
        var members = object ?? JSONObject()
        if keys.count == 1 {
            members[first] = value
        } else {
            var child = members[first] ?? .object(JSONObject())
            child.setMember(value, at: keys.dropFirst())
            members[first] = child
        }
        self = .object(members)
    }
}

// MARK: - Literals

extension FakeAPIJSONValue: ExpressibleByStringLiteral, ExpressibleByStringInterpolation, ExpressibleByIntegerLiteral,
    ExpressibleByBooleanLiteral, ExpressibleByArrayLiteral, ExpressibleByDictionaryLiteral
{
    package init(stringLiteral value: String) { self = .string(value) }
    package init(integerLiteral value: Int64) { self = .integer(value) }
    package init(booleanLiteral value: Bool) { self = .bool(value) }
    package init(arrayLiteral elements: FakeAPIJSONValue...) { self = .array(elements) }
    package init(dictionaryLiteral elements: (String, FakeAPIJSONValue)...) {
        self = .object(JSONObject(elements))
    }

    package init(_ value: Int) { self = .integer(Int64(value)) }

    /// Creates an object of strings, sorted by key.
    package init(_ values: [String: String]) {
        let sorted = values.sorted { $0.key < $1.key }
        self = .object(JSONObject(sorted.map { ($0.key, .string($0.value)) }))
    }
}
