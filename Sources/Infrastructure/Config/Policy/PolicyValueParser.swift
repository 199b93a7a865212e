/// Why a value on the command line is none; the option's name stands before it.
package struct InvalidOptionValueError: Error, CustomStringConvertible {
    package var description: String

    package init(_ description: String) { self.description = description }
}

/// How the values of an option are written, in the settings and on the command line.
struct PolicyValueParser<Value: Sendable>: Sendable {
    var form = PolicyOption.FlagForm.value(choices: [])
    /// Answers nil for a value that it has complained of.
    var read: @Sendable (LocatedYAML) -> Value?
    /// The value that is in force after what was typed; nil where that changes nothing. Throws `BadValue`.
    var parse: @Sendable (_ typed: [String], _ current: Value?) throws -> Value? = { _, _ in nil }
}

extension PolicyValueParser {
    /// A type whose flag replaces the settings' value.
    init(
        _ form: PolicyOption.FlagForm = .value(choices: []),
        read: @escaping @Sendable (LocatedYAML) -> Value?,
        typed: @escaping @Sendable (String) throws -> Value
    ) {
        self.init(form: form, read: read, parse: { texts, _ in try texts.last.map(typed) })
    }

    /// The same for an option that need not have a value.
    ///
    /// - Parameter orNone: the settings may say so by the word `none`.
    func optional(orNone: Bool = false) -> PolicyValueParser<Value?> {
        PolicyValueParser<Value?>(
            form: form,
            read: { orNone && $0.scalarText == "none" ? nil : read($0).map { .some($0) } },
            parse: { typed, current in try parse(typed, current ?? nil).map { .some($0) } }
        )
    }
}

extension PolicyValueParser<Bool> {
    static let toggle = Self(.toggle, read: { $0.boolean() }, typed: { $0 == "true" })
}

extension PolicyValueParser<Int> {
    static let count = Self(
        read: { $0.integer(in: 1...10_000) },
        typed: { text in
            guard let count = Int(text), count >= 1 else {
                throw InvalidOptionValueError("write a whole number, at least 1")
            }
            return count
        }
    )
}

extension PolicyValueParser where Value: CaseIterable & RawRepresentable, Value.RawValue == String {
    /// One of a few words.
    static var choice: Self {
        let choices = Value.allCases.map(\.rawValue)
        return Self(
            .value(choices: choices),
            read: { $0.choice(Value.self) },
            typed: { text in
                guard let value = Value(rawValue: text) else {
                    throw InvalidOptionValueError("write \(SpellingSuggestion.list(choices, last: "or"))")
                }
                return value
            }
        )
    }
}
