import ArgumentParser
import Foundation
import Support

/// The command that the first words of a command line name.
struct TypedCommand {
    /// The names of the command and of its parents, without `evenkeel`.
    let path: [String]
    private let type: any ParsableCommand.Type

    init(_ arguments: [String]) {
        var type: any ParsableCommand.Type = Evenkeel.self
        path = Array(
            arguments.prefix { word in
                let child = type.configuration.subcommands.first { $0.configuration.commandName == word }
                type = child ?? type
                return child != nil
            }
        )
        self.type = type
    }

    var subcommands: [String] { type.configuration.subcommands.compactMap { $0.configuration.commandName } }

    /// True if the command does nothing without a subcommand.
    var needsSubcommand: Bool { !subcommands.isEmpty && type.configuration.defaultSubcommand == nil }

    /// The names of the command's options, with their dashes. ArgumentParser lists them only in the help.
    func options(includingHidden: Bool = false) -> [String] {
        let command = type.configuration.defaultSubcommand ?? type
        let help = Evenkeel.helpMessage(for: command, includeHidden: includingHidden, columns: 1000)
        let listed = help.split(separator: "\n").filter { $0.hasPrefix("  -") }.flatMap { line in
            line.split { " ,/".contains($0) }.prefix { $0.hasPrefix("-") }.map(String.init)
        }
        return listed + ["--debug", "--log-file"]
    }

    /// What the command declares, as ArgumentParser describes it in JSON.
    var declaredArguments: [DeclaredArgument] {
        struct Description: Decodable {
            struct Command: Decodable { var arguments: [DeclaredArgument] }
            var command: Command
        }
        let json = (type.configuration.defaultSubcommand ?? type)._dumpHelp()
        return tryOrLog { try JSONDecoder().decode(Description.self, from: Data(json.utf8)) }?.command.arguments ?? []
    }
}

struct DeclaredArgument: Decodable {
    struct Name: Decodable { var name: String }

    /// `option`, `flag` or `positional`.
    var kind: String
    var isRepeating: Bool
    var isOptional: Bool
    private var preferredName: Name?

    var name: String? { preferredName.map { "--\($0.name)" } }
}

/// An argument that looks like an option: `--name`, `--name=value`, `-n`, `-n=value` or `-nvalue`.
struct TypedOption {
    let name: String
    /// The value that is part of the same argument.
    let value: String?

    init?(_ argument: String) {
        guard argument.hasPrefix("-"), argument.drop(while: { $0 == "-" }).first?.isLetter == true else { return nil }
        name = String(argument.hasPrefix("--") ? argument.prefix { $0 != "=" } : argument.prefix(2))
        let rest = argument.dropFirst(name.count)
        value = rest.isEmpty ? nil : String(rest.hasPrefix("=") ? rest.dropFirst() : rest)
    }
}
