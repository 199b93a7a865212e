import ClusterModel

/// The program that runs a script: the one that its first line names after `#!`, else `sh`.
package struct ScriptInterpreter: Hashable, Sendable {
    private let programAndOptions: [String]

    private static let posixShells: Set<String> = ["sh", "dash", "ash"]
    private static let otherShells: Set<String> = ["bash", "ksh", "mksh", "zsh"]

    package init(of script: String) {
        let line = script.hasPrefix("#!") ? script.dropFirst(2).prefix { !$0.isNewline } : ""
        // Drop the arguments `-` and `--` from the `#!` line. A shell accepts no options after them, but Evenkeel has
        // to append the option `-ec`.
        let named = line.split(whereSeparator: \.isWhitespace).map(String.init).filter { $0 != "-" && $0 != "--" }
        programAndOptions = named.isEmpty ? ["sh"] : named
    }

    /// The interpreter that the node must have. For `#!/usr/bin/env …`, this is the first word after `env` that is not
    /// an option or an assignment.
    package var program: String {
        guard Self.baseName(programAndOptions[0]) == "env" else { return programAndOptions[0] }
        return programAndOptions.dropFirst().first { !$0.hasPrefix("-") && !$0.contains("=") } ?? programAndOptions[0]
    }

    /// The program without its folder.
    package var name: String { Self.baseName(program) }

    package var isPOSIXShell: Bool { Self.posixShells.contains(name) }
    package var isShell: Bool { isPOSIXShell || Self.otherShells.contains(name) }

    /// Returns the shell command that runs `script`. A shell script stops at its first error.
    ///
    /// Other interpreters, such as Python, read the script from file descriptor 3. So no temporary file is needed, and
    /// standard input stays empty.
    func command(running script: String) -> String {
        let program =
            programAndOptions == ["sh"]
            ? "sh" : programAndOptions.map(ShellQuoting.singleQuoted).joined(separator: " ")
        if isShell { return "\(program) -ec \(ShellQuoting.singleQuoted(script))" }
        return
            #"sh -c 'printf %s "$0" | "$@" /dev/fd/3 3<&0 </dev/null' \#(ShellQuoting.singleQuoted(script)) \#(program)"#
    }

    private static func baseName(_ path: String) -> String { path.split(separator: "/").last.map(String.init) ?? path }
}
