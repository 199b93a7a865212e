/// The program that runs a script: the one that its first line names after `#!`, else `sh`.
package struct ScriptInterpreter: Hashable, Sendable {
    /// The program and its options.
    private let words: [String]

    private static let posixShells: Set<String> = ["sh", "dash", "ash"]
    private static let otherShells: Set<String> = ["bash", "ksh", "mksh", "zsh"]

    package init(of script: String) {
        let line = script.hasPrefix("#!") ? script.dropFirst(2).prefix { !$0.isNewline } : ""
        // A lone `-` ends the options, and `-ec` must still follow.
        let named = line.split(whereSeparator: \.isWhitespace).map(String.init).filter { $0 != "-" && $0 != "--" }
        words = named.isEmpty ? ["sh"] : named
    }

    /// The program that the node must have. After `env`, that is the first word that is no option and no variable.
    package var program: String {
        guard Self.baseName(words[0]) == "env" else { return words[0] }
        return words.dropFirst().first { !$0.hasPrefix("-") && !$0.contains("=") } ?? words[0]
    }

    /// The program without its folder.
    package var name: String { Self.baseName(program) }

    package var isPOSIXShell: Bool { Self.posixShells.contains(name) }
    package var isShell: Bool { isPOSIXShell || Self.otherShells.contains(name) }

    /// The shell words that run `script`. A shell stops at the first error. Any other program reads the script from a
    /// descriptor, so that no file is written and its standard input stays empty.
    func command(running script: String) -> String {
        let program = words == ["sh"] ? "sh" : words.map(RemoteScriptRenderer.quoted).joined(separator: " ")
        if isShell { return "\(program) -ec \(RemoteScriptRenderer.quoted(script))" }
        return
            #"sh -c 'printf %s "$0" | "$@" /dev/fd/3 3<&0 </dev/null' \#(RemoteScriptRenderer.quoted(script)) \#(program)"#
    }

    private static func baseName(_ path: String) -> String { path.split(separator: "/").last.map(String.init) ?? path }
}
