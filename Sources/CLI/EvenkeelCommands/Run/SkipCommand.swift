import ArgumentParser

struct SkipCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "skip",
        abstract: "Skip a node and let the run continue with the others.",
        discussion: """
            Use `skip` to finish a run, even a halted one, without a node that is hung, has failed or must be left \
            untouched. Any running step is stopped and its `undo` script is run. The node is uncordoned only if no \
            step has started on it. It is reported as skipped, and `evenkeel resume` does not retry it.

            Exception: control-plane nodes cannot be left out of an upgrade, so on those nodes `skip` only stops the \
            current step, and `evenkeel resume` retries the node.

            You can also skip an external etcd or control-plane host, or a run-once playbook step.

              evenkeel skip worker-5
              evenkeel skip "upgrade the network plugin"

            Exit codes: 0 the run continues without the node; 1 the run has ended or crashed, or the node is already \
            done.
            """
    )

    @Argument(help: "The name of a node, an external etcd or control-plane host, or a run-once playbook step.")
    var node: String

    @OptionGroup var records: JournalLocationOptions

    func run() async throws {
        try await CommandErrorHandler.reporting {
            Console.printResult(try await SkipNodeRequestSender(records.location).skip(node))
        }
    }
}
