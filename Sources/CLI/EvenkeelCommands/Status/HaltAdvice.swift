import ClusterModel
import Operations
import Reporting

/// Tells the user of a halted run which playbook step is the likely cause, and what to do, with the safest choice first.
struct HaltAdvice {
    /// More nodes would push the reason of the halt off the screen.
    private static let maxNodes = 3

    // Each text begins in lower case and has no full stop, so that texts can be joined.
    private let cause: String
    private let rolledBack: String?
    private let details: [String]
    private let commands: [UserActionItem.Command]
    private let status: String

    init(_ suspects: SuspectSteps, _ suggested: SuggestedCommands) {
        cause = "likely cause: \(suspects.likelyCause)"
        let restored = suspects.nodes.filter(\.isRolledBack).map(\.name).joined(separator: ", ")
        rolledBack = restored.isEmpty ? nil : "rolled back and in service: \(restored)"
        let broken = suspects.nodes.filter { !$0.isRolledBack }
        let undoable = suspects.nodes.filter { $0.reasonNotToUndo == nil }.map(\.name)
        let omitted = undoable.dropFirst(Self.maxNodes).joined(separator: ", ")
        details = [
            suspects.threatensOtherNodes ? "`resume` would apply the same change to the remaining nodes" : nil,
            broken.lazy.compactMap { node in node.reasonNotToUndo.map { "cannot roll back \(node.name): \($0)" } }
                .first,
            omitted.isEmpty ? nil : "other nodes to roll back with `evenkeel undo`: \(omitted)",
        ]
        .compactMap(\.self)
        let repair = broken.isEmpty ? "fix the cause" : broken.count == 1 ? "fix \(broken[0].name)" : "fix the nodes"
        commands =
            undoable.prefix(Self.maxNodes).map { .init(purpose: "roll back \($0)", text: suggested.undo($0)) } + [
                .init(purpose: "abort, fix the package or playbook, and plan again", text: suggested.abort),
                .init(purpose: "or \(repair), then resume", text: suggested.resume),
            ]
        status = suggested.status
    }

    /// The lines for `evenkeel status`. A command is never wrapped, because the user must be able to copy it.
    func lines(width: Int) -> [String] {
        (summary + details).flatMap { TextWrapper.lines("\(Self.sentence($0)).", width: width, rest: "  ") }
            + commands.flatMap { command -> [String] in
                let purpose = "\(Self.sentence(command.purpose)):"
                let line = "\(purpose)  \(command.text)"
                return TerminalText.width(line) <= width ? [line] : [purpose, "  \(command.text)"]
            }
    }

    /// Returns the message of a halt with its cause and one next step, in at most five lines.
    ///
    /// Without a terminal, all is one line, because scripts and the agent take the last line as the reason of a halt.
    func appended(to message: String, isTerminal: Bool = Console.liveTerminal() != nil) -> String {
        let advice = summary + ["\(commands[0].purpose): `\(commands[0].text)`", "details: `\(status)`"]
        return isTerminal
            ? ([message] + advice.map(Self.sentence)).joined(separator: "\n")
            : ([message] + advice).joined(separator: "; ")
    }

    private var summary: [String] { [cause, rolledBack].compactMap(\.self) }

    private static func sentence(_ text: String) -> String {
        TerminalText.sanitized(text.prefix(1).uppercased() + text.dropFirst())
    }
}
