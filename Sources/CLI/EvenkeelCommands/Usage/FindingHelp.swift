import Config
import Operations

/// The answer to `evenkeel help CODE`, where the code is what a finding has in brackets, and to
/// `evenkeel help KEY`.
struct FindingHelp {
    private let codes: [String]

    /// Returns nil unless the command line asks for help on something that is no command.
    init?(_ arguments: [String]) {
        let words = Array(arguments.dropFirst())
        guard arguments.first == "help", words.first != "help", TypedCommand(words).path.isEmpty,
            !words.contains(where: { $0.hasPrefix("-") })
        else { return nil }
        // The user may paste the whole label, such as `[machine-check dpkg-interrupted]`.
        codes = words.flatMap { $0.replacing(/\[\d*\]/, with: "").split { "[], ".contains($0) } }.map(String.init)
        if codes.isEmpty { return nil }
    }

    /// Returns the command line that explains the first of these codes that the manual has.
    static func command(for codes: [String]) -> String? {
        codes.first { !FindingExplanation.matching($0).isEmpty }.map { ShellCommandFormatter.command(["help", $0]) }
    }

    /// Returns nil if the manual has none of the codes.
    func text(width: Int) -> String? {
        let rows = codes.flatMap { code in
            FindingExplanation.matching(code).map { $0.lines(width: width) }
                + KeyExplanation.matching(code).map { $0.lines(width: width) }
        }.map { $0.joined(separator: "\n") }
        return rows.isEmpty ? nil : rows.joined(separator: "\n\n")
    }

    var unknownCodeWarnings: [String] {
        codes.filter { FindingExplanation.matching($0).isEmpty && KeyExplanation.matching($0).isEmpty }.map { code in
            let known = TypedCommand([]).subcommands + FindingExplanation.all.flatMap(\.codes)
            let keys = KeyExplanation.all.map(\.path)
            let nearest =
                keys.first { $0.hasSuffix(".\(code)") } ?? SpellingSuggestion.nearest(to: code, in: known + keys)
            let advice = nearest.map { "did you mean `evenkeel help \($0)`?" }
            return "'\(code)' is not a command, a config key or the code of a built-in finding; "
                + (advice ?? "checks in your own playbooks have no built-in help")
        }
    }
}
