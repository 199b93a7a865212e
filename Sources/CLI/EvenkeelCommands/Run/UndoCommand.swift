import ArgumentParser
import Operations

struct UndoCommand: StartResumeOrAbortCommand {
    static let configuration = CommandConfiguration(
        commandName: "undo",
        abstract: "Runs the `undo` scripts of a failed node in a halted run, and returns the node to service.",
        discussion: """
            Every step that has begun on the node needs an `undo`. These scripts come from the playbook in the plan, and \
            run in reverse order. The node is uncordoned only if it then passes the checks of a maintained node. No \
            other node changes, and the run stays halted: abort it and plan again, or resume it. To roll back an \
            upgrade with --trial, use `evenkeel run --rollback`.

              evenkeel undo worker-3
              evenkeel undo worker-3 --config evenkeel.yaml

            Exit codes: 0 the node is back in service, 4 it is not, 1 refused or failed.
            """
    )

    @Argument(help: "The node that has failed.")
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
