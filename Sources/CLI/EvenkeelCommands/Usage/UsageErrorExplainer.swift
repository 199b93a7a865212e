import ArgumentParser
import Config

/// Explains in one line why a command line cannot be parsed, and suggests the command or option that is meant.
struct UsageErrorExplainer {
    private let command: TypedCommand
    /// The arguments between the command's name and `--`.
    private let words: [String]
    private let hasTerminator: Bool

    init(_ arguments: [String]) {
        command = TypedCommand(arguments)
        words = Array(arguments.dropFirst(command.path.count).prefix { $0 != "--" })
        hasTerminator = arguments.contains("--")
    }

    /// - Parameter parserMessage: the message of ArgumentParser.
    func text(parserMessage: String) -> String {
        var message = parserMessage.split(whereSeparator: \.isNewline).joined(separator: " ")
        if message.hasSuffix(".") { message.removeLast() }
        let parts: [String?] =
            if command.path == [ExecCommand.configuration.commandName], !hasTerminator {
                [message, "put the remote command after --"]
            } else {
                wrongCommand() ?? wrongOption() ?? [message, argumentHint() ?? outputFormatHint()]
            }
        let text = parts.compactMap(\.self).joined(separator: ": ")
        return text + (text.hasSuffix("?") ? " See" : ": see") + " `\(name) --help`"
    }

    private var name: String { (["evenkeel"] + command.path).joined(separator: " ") }

    private func wrongCommand() -> [String?]? {
        guard !command.subcommands.isEmpty, let word = words.first else { return nil }
        let choices = command.path.isEmpty ? nil : "available commands: \(command.subcommands.joined(separator: ", "))"
        if word.hasPrefix("-") {
            return command.needsSubcommand ? ["`\(name)` requires a subcommand before \(word)", choices] : nil
        }
        let habit = command.path.isEmpty || command.path == ["plan"] ? hint(for: word, options: []) : nil
        let similar = SpellingSuggestion.nearest(to: word, in: command.subcommands)
        return [
            "the `\(name)` command has no subcommand '\(word)'",
            habit ?? similar.map { "did you mean `\(name) \($0)`?" } ?? choices,
        ]
    }

    private func wrongOption() -> [String?]? {
        let known = command.options(includingHidden: true)
        guard let word = words.first(where: { TypedOption($0).map { !known.contains($0.name) } == true }),
            let option = TypedOption(word)
        else { return nil }
        let shown = command.options()
        let typed = String(word.prefix { $0 != "=" })
        let bare = String(typed.drop { $0 == "-" })
        let longNames = shown.filter { $0.hasPrefix("--") }.map { String($0.dropFirst(2)) }
        let similar = SpellingSuggestion.nearest(to: bare, in: longNames) ?? longNames.first { $0.hasPrefix(bare) }
        let spelling = bare.count > 1 ? similar.map { "did you mean --\($0)?" } : nil
        // `-node` is a long name with one dash, and `-nshop` is `-n` with its value.
        let answer = hint(for: typed, options: shown) ?? spelling ?? hint(for: option.name, options: shown)
        return ["Unknown option '\(typed)'", answer]
    }

    private func argumentHint() -> String? {
        let count = words.prefix { !$0.hasPrefix("-") }.count
        return (0..<count).compactMap { hint(for: CommandLineHabit.argument($0 + 1), options: command.options()) }.first
    }

    private func outputFormatHint() -> String? {
        for (index, word) in words.enumerated() {
            guard let option = TypedOption(word), option.name == "--output",
                let value = option.value ?? words.dropFirst(index + 1).first
            else { continue }
            return hint(for: String(value.prefix { $0 != "=" }), options: command.options())
        }
        return nil
    }

    /// The answer of the table of habits. `options` are those of the command.
    private func hint(for word: String, options: [String]) -> String? {
        for response in CommandLineHabit.responses(to: word, in: command.path) {
            switch response {
            case .alias: continue
            case .notNeeded(let text), .advice(let text): return text
            case .command(let line): return "did you mean `evenkeel \(line)`?"
            case .option(let names):
                if let name = names.first(where: options.contains) { return "did you mean \(name)?" }
            }
        }
        return nil
    }
}
