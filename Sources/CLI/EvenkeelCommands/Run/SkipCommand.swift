import ArgumentParser

struct SkipCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "skip",
        abstract: "Ends the work on one node, and lets the run continue with the others.",
        discussion: """
            Use it for a step that hangs, or a node that must stay as it is. A running step is stopped, and its `undo` \
            runs. If no step has begun, the node is uncordoned. Otherwise it stays cordoned, and `evenkeel resume` \
            tries it again later.

            You can also name a machine that is no Node, or a step that runs once. That works in a halted run too: \
            `evenkeel resume` then continues without it, and does not try it again.

              evenkeel skip worker-5
              evenkeel skip "upgrade the network plugin"

            Exit codes: 0 the run continues without the node, 1 no run is active, or the node is done.
            """
    )

    @Argument(help: "The node, the machine, or the step that runs once.")
    var node: String

    @OptionGroup var records: JournalLocationOptions

    func run() async throws {
        try await CommandErrorHandler.reporting {
            Console.printResult(try await SkipNodeRequestSender(records.location).skip(node))
        }
    }
}
