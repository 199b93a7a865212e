/// A file, or a folder of files, that a step puts on the node.
package struct PlaybookUpload: Codable, Hashable, Sendable {
    /// The local file. A relative path starts at the playbook's folder.
    package var file: PlaybookPathTemplate
    /// The absolute path on the node.
    package var target: PlaybookPathTemplate
    /// The required SHA-256 digest, in lower-case hexadecimal digits. Nil accepts any content.
    package var sha256: String?
    /// The permission bits.
    package var mode: UInt32
    /// If true, `file` and `target` are folders, and every file below `file` is uploaded.
    package var isFolder = false

    package static let defaultMode: UInt32 = 0o644

    package init(
        file: PlaybookPathTemplate,
        target: PlaybookPathTemplate,
        sha256: String? = nil,
        mode: UInt32 = defaultMode
    ) {
        self.file = file
        self.target = target
        self.sha256 = sha256
        self.mode = mode
    }
}

/// A file path that may contain variables, written as `${NAME}`. It is never passed to a shell.
package struct PlaybookPathTemplate: Codable, Hashable, Sendable, ExpressibleByStringLiteral {
    package var text: String

    package init(_ text: String) { self.text = text }
    package init(stringLiteral value: String) { self.init(value) }

    /// The names of the variables, in order. Nil if a `${` is not closed or has no valid name.
    package var variableNames: [String]? {
        var names: [String] = []
        var rest = text[...]
        while let start = rest.firstRange(of: "${") {
            let after = rest[start.upperBound...]
            guard let end = after.firstIndex(of: "}") else { return nil }
            let name = String(after[..<end])
            guard ScriptEnvironmentVariables.isIdentifier(name) else { return nil }
            names.append(name)
            rest = after[after.index(after: end)...]
        }
        return names
    }

    /// The variable at the start of the text. Nil if the text starts with something else.
    var leadingVariable: String? { text.hasPrefix("${") ? variableNames?.first : nil }

    /// Replaces the variables by their values. A missing variable is empty, as in a shell.
    package func expanded(with values: [String: String]) -> String {
        var result = ""
        var rest = text[...]
        while let start = rest.firstRange(of: "${"), let end = rest[start.upperBound...].firstIndex(of: "}") {
            result += rest[..<start.lowerBound]
            result += values[String(rest[start.upperBound..<end])] ?? ""
            rest = rest[rest.index(after: end)...]
        }
        return result + rest
    }
}
