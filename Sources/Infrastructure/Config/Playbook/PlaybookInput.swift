/// A parameter of a playbook. Its scripts get the value as an environment variable of the same name.
package struct PlaybookInput: Codable, Hashable, Sendable {
    package var name: String
    package var description: String
    /// The value if the user gives none. Without a default, the variable is empty.
    package var `default`: String?
    package var required: Bool
    /// If true, the value is never printed, logged or written to the journal.
    package var secret: Bool

    package init(
        name: String,
        description: String = "",
        default: String? = nil,
        required: Bool = false,
        secret: Bool = false
    ) {
        self.name = name
        self.description = description
        self.default = `default`
        self.required = required
        self.secret = secret
    }
}

/// A mismatch between the given input values and the inputs that the playbook declares.
package enum PlaybookInputProblem: Hashable, Sendable, CustomStringConvertible {
    /// The playbook declares no such input. `nearest` is a declared input with a similar name.
    case unknown(name: String, nearest: String?)
    case missing(name: String, description: String)
    case containsNUL(name: String)
    /// The value exceeds the kernel's size limit for one environment variable.
    case tooLong(name: String, bytes: Int)

    package var description: String {
        switch self {
        case .unknown(let name, let nearest):
            "unknown input `\(name)`" + (nearest.map { "; did you mean `\($0)`?" } ?? "")
        case .missing(let name, let description):
            "input \(name)\(description.isEmpty ? "" : " (\(description))") is required: set \(name)=VALUE"
        case .containsNUL(let name):
            "input \(name) contains a NUL character, which is not allowed in an environment variable"
        case .tooLong(let name, let bytes):
            "input \(name) is \(bytes) bytes, over the \(RemoteScriptRenderer.maxTextBytes)-byte limit for a variable"
        }
    }
}

/// The given input values do not match the playbook's inputs.
package enum PlaybookInputError: Error, Hashable, Sendable, CustomStringConvertible {
    case invalid(playbook: String, [PlaybookInputProblem])

    package var description: String {
        switch self {
        case .invalid(let playbook, let problems):
            "playbook \(playbook): " + problems.map(\.description).joined(separator: "; ")
        }
    }
}

extension Playbook {
    /// Returns the value of each declared input: the given value, else the default, else an empty string.
    package func resolveInputs(provided: [String: String]) throws(PlaybookInputError) -> [String: String] {
        let known = inputs.map(\.name)
        let accepted = known + [EtcdSnapshot.inputName]
        var problems = provided.keys.sorted().filter { !accepted.contains($0) }.map { name in
            PlaybookInputProblem.unknown(name: name, nearest: SpellingSuggestion.nearest(to: name, in: known))
        }
        var values = provided.filter { $0.key == EtcdSnapshot.inputName }
        for input in inputs {
            if input.required, provided[input.name] == nil {
                problems.append(.missing(name: input.name, description: input.description))
            }
            let value = provided[input.name] ?? input.default ?? ""
            values[input.name] = value
            if value.utf8.contains(0) { problems.append(.containsNUL(name: input.name)) }
            if value.utf8.count > RemoteScriptRenderer.maxTextBytes {
                problems.append(.tooLong(name: input.name, bytes: value.utf8.count))
            }
        }
        guard problems.isEmpty else { throw .invalid(playbook: name, problems) }
        return values
    }

    /// Makes the relative file paths among the inputs absolute. For example, `DIR` is a file path if the playbook
    /// uploads `${DIR}/kubelet`.
    package func resolvingUploadPaths(_ provided: [String: String], _ absolute: (String) -> String) -> [String: String]
    {
        let uploads = stages.flatMap { $0.prepare + $0.steps }.flatMap(\.uploads)
        let paths = Set(uploads.compactMap(\.file.leadingVariable))
        return Dictionary(
            uniqueKeysWithValues: provided.map { name, value in
                let isRelativePath = paths.contains(name) && !value.isEmpty && !value.hasPrefix("/")
                return (name, isRelativePath ? absolute(value) : value)
            }
        )
    }

    /// The names of the inputs whose values must never be shown.
    package var secretInputs: [String] {
        inputs.filter(\.secret).map(\.name)
    }
}
