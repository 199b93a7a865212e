import BuiltInPlaybooks

/// The playbooks and function files that are built into the program.
package struct PlaybookCatalog: Encodable, Sendable {
    struct Entry: Encodable, Sendable {
        var name: String
        var description: String
        var requires: PlaybookRequirements
    }

    let playbooks: [Entry]
    /// The built-in files of shell functions that a playbook can `include`.
    let library: [String]

    package init() throws(YAMLValidationError) {
        var entries: [Entry] = []
        for name in Self.names {
            guard let playbook = try Self.playbook(named: name) else { continue }
            entries.append(Entry(name: name, description: playbook.description, requires: playbook.requires))
        }
        playbooks = entries
        library = BuiltInPlaybooks.paths.filter { $0.hasSuffix(".sh") }
    }

    package static var names: [String] { BuiltInPlaybooks.names }

    package static func text(named name: String) -> String? {
        names.contains(name) ? BuiltInPlaybooks.text(of: name) : nil
    }

    package static func playbook(named name: String) throws(YAMLValidationError) -> Playbook? {
        guard let text = text(named: name) else { return nil }
        return try Playbook.load(file: name, text: text)
    }

    /// The catalog as a table for the terminal.
    package var text: String {
        let width = playbooks.map(\.name.count).max() ?? 0
        func row(_ name: String, _ rest: String) -> String {
            name + String(repeating: " ", count: width + 2 - name.count) + rest
        }
        let rows = [row("NAME", "DESCRIPTION")] + playbooks.map { row($0.name, $0.description) }
        return (rows + ["", "Shell functions for `include`:"] + library.map { "  \($0)" }).joined(separator: "\n")
    }
}
