/// The program that runs a script: the one that its first line names after `#!`, else `sh`.
package struct ScriptInterpreter: Hashable, Sendable {
    /// The program and its options.
    private let words: [String]

    private static let posixShells: Set<String> = ["sh", "dash", "ash"]
    private static let otherShells: Set<String> = ["bash", "ksh", "mksh", "zsh"]

    package init(of script: String) {
        let line = script.hasPrefix("#!") ? script.dropFirst(2).prefix { !$0.isNewline } : ""
        // Drop the arguments `-` and `--` from the `#!` line. A shell accepts no options after them, but Evenkeel has
        // to append the option `-ec`.
        let named = line.split(whereSeparator: \.isWhitespace).map(String.init).filter { $0 != "-" && $0 != "--" }
        words = named.isEmpty ? ["sh"] : named
    }

    /// The interpreter that the node must have. For `#!/usr/bin/env …`, this is the first word after `env` that is not
    /// an option or an assignment.
    package var program: String {
        guard Self.baseName(words[0]) == "env" else { return words[0] }
        return words.dropFirst().first { !$0.hasPrefix("-") && !$0.contains("=") } ?? words[0]
    }

    /// The program without its folder.
    package var name: String { Self.baseName(program) }

    package var isPOSIXShell: Bool { Self.posixShells.contains(name) }
    package var isShell: Bool { isPOSIXShell || Self.otherShells.contains(name) }

    /// Returns the shell command that runs `script`. If the interpreter is a shell, the script stops at the first
    /// error. Any other interpreter, such as Python, reads the script from file descriptor 3. That way the script needs
    /// no temporary file, and its standard input stays empty.
    func command(running script: String) -> String {
        let program = words == ["sh"] ? "sh" : words.map(RemoteScriptRenderer.quoted).joined(separator: " ")
        if isShell { return "\(program) -ec \(RemoteScriptRenderer.quoted(script))" }
        return
            #"sh -c 'printf %s "$0" | "$@" /dev/fd/3 3<&0 </dev/null' \#(RemoteScriptRenderer.quoted(script)) \#(program)"#
    }

    private static func baseName(_ path: String) -> String { path.split(separator: "/").last.map(String.init) ?? path }
}
