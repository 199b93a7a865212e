/// A `ProxyCommand` of the form `ssh -W %h:%p SERVER`. This is the old way to write a jump host. Evenkeel treats it
/// like `ProxyJump`, and starts no `ssh` process.
struct JumpHostProxyCommand {
    private(set) var server = ""
    private(set) var settings: [SSHConfigSetting] = []
    /// The configuration file from the `-F` option.
    private(set) var file: String?
    private var forwards = false

    /// Flags of `ssh` that make no difference for a jump host.
    private static let ignoredFlags: Set<Character> = ["4", "6", "a", "A", "C", "k", "n", "N", "q", "T", "x"]

    /// Parses a `ProxyCommand`. Nil if the command is not of the form `ssh -W %h:%p SERVER`, or has options that only
    /// the `ssh` program supports.
    init?(_ command: String, _ tokens: SSHConfigPercentTokens) {
        var text = command[...]
        for end in ["2>/dev/null", "2> /dev/null"] where text.hasSuffix(end) { text = text.dropLast(end.count) }
        // A command with one of these characters needs a shell to interpret it, so it cannot be treated as a simple
        // jump host.
        guard !text.contains(where: { "|&;<>()$`*?~\\\n".contains($0) }),
            var words = SSHConfigLineScanner(text.utf8).remainingWords()?[...]
        else { return nil }
        if words.first == "exec" { words.removeFirst() }
        guard let program = words.popFirst(), program == "ssh" || program.hasSuffix("/ssh") else { return nil }
        while let word = words.popFirst() {
            if word.hasPrefix("-") {
                guard parseOptions(word.dropFirst(), &words, tokens) else { return nil }
            } else {
                guard server.isEmpty, let word = tryOrLog({ try tokens.expand(in: word, .proxy) }) else { return nil }
                server = word
            }
        }
        guard forwards, !server.isEmpty, !server.hasPrefix("ssh://") else { return nil }
        if let at = server.lastIndex(of: "@") {
            settings.append(.user(String(server[..<at])))
            server = String(server[server.index(after: at)...])
        }
    }

    /// Parses one group of `ssh` option letters, such as `-qW`. If the last option needs a value, also consumes the
    /// next word of the command.
    private mutating func parseOptions(
        _ letters: Substring,
        _ words: inout ArraySlice<String>,
        _ tokens: SSHConfigPercentTokens
    ) -> Bool {
        var letters = letters
        while let letter = letters.popFirst() {
            if Self.ignoredFlags.contains(letter) { continue }
            guard let value = letters.isEmpty ? words.popFirst() : String(letters) else { return false }
            return set(letter, value, tokens)
        }
        return true
    }

    private mutating func set(_ letter: Character, _ text: String, _ tokens: SSHConfigPercentTokens) -> Bool {
        if letter == "W" {
            forwards = ["%h:%p", "[%h]:%p"].contains(text)
            return forwards
        }
        guard let value = tryOrLog({ try tokens.expand(in: text, .proxy) }) else { return false }
        switch letter {
        case "F": file = value
        case "J": settings.append(SSHConfigSetting(.proxyJump, value))
        case "i": settings.append(SSHConfigSetting(.identityFile, value))
        case "l": settings.append(.user(value))
        case "o":
            guard let setting = SSHConfigReader.setting(value) else { return false }
            settings.append(setting)
        case "p":
            guard let port = Int(value) else { return false }
            settings.append(.port(port))
        default: return false
        }
        return true
    }
}
