/// A command line in which the habits of kubectl users are replaced with what the commands declare.
struct NormalizedArguments {
    private(set) var arguments: [String] = []
    /// A note for each option that was dropped.
    private(set) var notes: [String] = []

    /// kubectl takes these options before the name of the command too.
    private static let leadingOptions = ["--context", "--kubeconfig", "--config", "--state-dir"]
    /// The commands whose arguments are nodes, which kubectl also takes as `node/NAME`.
    private static let nodeCommands = ["drain", "cordon", "uncordon", "skip", "undo", "logs"]

    /// kubectl takes these flags with `=true` or `=false` too.
    private static let booleanFlags = ["--delete-emptydir-data", "--delete-local-data"]

    /// Arguments after `--` belong to another program and stay unchanged.
    init(_ typed: [String]) {
        let own = Array(typed.prefix { $0 != "--" })
        let words = own.first == "version" ? ["--version"] : Self.commandFirst(own)
        let command = TypedCommand(words)
        for word in words {
            // At the end, `--version` has no value, and so asks for the version of the program.
            if let option = TypedOption(word), word != "--version" || word != words.last {
                arguments += replacement(of: option, in: command) ?? [word]
            } else {
                arguments.append(isNodeArgument(word, of: command) ? String(word.trimmingPrefix("node/")) : word)
            }
        }
        arguments += typed.dropFirst(own.count)
    }

    private static func commandFirst(_ words: [String]) -> [String] {
        var count = 0
        while count < words.count, let option = TypedOption(words[count]), leadingOptions.contains(option.name) {
            count += option.value == nil ? 2 : 1
        }
        return Array(words.dropFirst(count)) + Array(words.prefix(count))
    }

    /// Nil if the option stays as it is.
    private mutating func replacement(of option: TypedOption, in command: TypedCommand) -> [String]? {
        var value = option.value
        let isDryRun = option.name == "--dry-run"
        if isDryRun, value == "none" { return [] }
        if isDryRun, value == "client" || value == "server" { value = nil }
        if Self.booleanFlags.contains(option.name) {
            if value == "false" { return [] }
            if value == "true" { value = nil }
        }
        for response in CommandLineHabit.responses(to: option.name, in: command.path) {
            switch response {
            case .alias(let name):
                let known = command.options()
                // `-output` is a long name that lacks a dash, and not `-o utput`.
                let isLongName = known.contains("-\(option.name)\(value ?? "")")
                guard known.contains(name), !isLongName else { continue }
                return [value.map { "\(name)=\($0)" } ?? name]
            case .notNeeded(let reason) where value == nil || value == "true":
                notes.append("\(option.name) is not needed: \(reason)")
                return []
            case .notNeeded, .option, .command, .advice: continue
            }
        }
        return isDryRun && value == nil ? [option.name] : nil
    }

    private func isNodeArgument(_ word: String, of command: TypedCommand) -> Bool {
        guard word.hasPrefix("node/"), Self.nodeCommands.contains(command.path.first ?? "") else { return false }
        // After any other option, the word may be that option's value, such as a path.
        guard let before = arguments.last.flatMap({ TypedOption($0) }) else { return true }
        return before.value != nil || before.name == "--dry-run"
    }
}
