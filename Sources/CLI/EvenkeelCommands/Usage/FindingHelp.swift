import Config
import Operations

/// The answer to `evenkeel help CODE`, where the code is what a finding has in brackets.
struct FindingHelp {
    private let codes: [String]

    /// Returns nil unless the command line asks for help on something that is no command.
    init?(_ arguments: [String]) {
        let words = Array(arguments.dropFirst())
        guard arguments.first == "help", words.first != "help", TypedCommand(words).path.isEmpty,
            !words.contains(where: { $0.hasPrefix("-") })
        else { return nil }
        // The user may paste the whole label, such as `[machine-check dpkg-interrupted]`.
        codes = words.flatMap { $0.split { "[], ".contains($0) } }.map(String.init)
        if codes.isEmpty { return nil }
    }

    /// Returns the command line that explains the first of these codes that the manual has.
    static func command(for codes: [String]) -> String? {
        codes.first { !FindingExplanation.matching($0).isEmpty }.map { ShellCommandFormatter.command(["help", $0]) }
    }

    /// Returns nil if the manual has none of the codes.
    func text(width: Int) -> String? {
        let rows = codes.flatMap(FindingExplanation.matching).map { $0.lines(width: width).joined(separator: "\n") }
        return rows.isEmpty ? nil : rows.joined(separator: "\n\n")
    }

    var unknownCodeWarnings: [String] {
        codes.filter { FindingExplanation.matching($0).isEmpty }.map { code in
            let known = TypedCommand([]).subcommands + FindingExplanation.all.flatMap(\.codes)
            let advice = SpellingSuggestion.nearest(to: code, in: known).map { "did you mean `evenkeel help \($0)`?" }
            return "'\(code)' is neither a command nor a code of the manual: "
                + (advice ?? "if a check of your own playbook has printed it, look there")
        }
    }
}
