import ArgumentParser
import Operations

struct UndoCommand: StartResumeOrAbortCommand {
    static let configuration = CommandConfiguration(
        commandName: "undo",
        abstract: "Roll back a failed node in a halted run with its `undo` scripts, and return it to service.",
        discussion: """
            Every step that has started on the node must have an `undo` script. The scripts come from the plan's \
            playbook and run in reverse order. The node is then uncordoned only if it passes the usual \
            post-maintenance checks. No other node is changed, and the run stays halted: either resume it, or abort it \
            and plan again. To roll back a --trial upgrade, use `evenkeel run --rollback`.

              evenkeel undo worker-3
              evenkeel undo worker-3 --config evenkeel.yaml

            Exit codes: 0 the node is back in service, 4 it is not, 1 refused or failed.
            """
    )

    @Argument(help: "The failed node.")
    var node: String

    @OptionGroup(title: "Cluster") var clusterOptions: ClusterOptions

    @OptionGroup var options: CommonRunOptions

    @OptionGroup(title: "Inputs and passwords") var inputs: PlaybookInputCLIOptions

    @OptionGroup(title: "Inputs and passwords") var sudo: SudoOptions

    @OptionGroup var verbosity: VerbosityOptions

    func run() async throws {
        try await CommandErrorHandler.reporting {
            try await launch(.undo(node: node), try RunExecutionOptions.parse([]))
        }
    }
}
