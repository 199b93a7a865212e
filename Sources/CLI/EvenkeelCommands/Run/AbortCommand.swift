import ArgumentParser
import Operations

struct AbortCommand: StartResumeOrAbortCommand {
    static let configuration = CommandConfiguration(
        commandName: "abort",
        abstract: "Abort the latest run permanently, uncordon its nodes where safe, and list those that stay cordoned.",
        discussion: """
            A node is uncordoned in three cases: no playbook step has started on it; its maintenance is complete and \
            it is Ready; or every step that started has an `undo` script, in which case those scripts run first. Other \
            nodes stay cordoned, and the output says why. An active run is first stopped safely, as with `evenkeel \
            pause`.

              evenkeel abort
              evenkeel abort --config evenkeel.yaml

            Exit codes: 0 all nodes are back in service, 4 some remain cordoned, 1 failed.
            """
    )

    @Flag(help: "Abort a run whose host or pod is gone, using the copy of the run in the cluster.")
    var fromCluster = false

    @OptionGroup var digest: PlaybookDigestOption

    /// The name of the scheduled maintenance that started the run. `evenkeel maintain` and `evenkeel agent` pass this
    /// option. They abort a waiting run when the settings of its maintenance change.
    @Option(help: .hidden)
    var maintenance: String?

    @OptionGroup(title: "Cluster") var clusterOptions: ClusterOptions

    @OptionGroup var options: CommonRunOptions

    @OptionGroup(title: "Inputs and passwords") var inputs: PlaybookInputCLIOptions

    @OptionGroup(title: "Inputs and passwords") var sudo: SudoOptions

    @OptionGroup var verbosity: VerbosityOptions

    func validate() throws { try digest.check(fromCluster: fromCluster) }

    func run() async throws {
        try await CommandErrorHandler.reporting {
            let rules = try RunExecutionOptions.parse(maintenance.map { ["--maintenance=\($0)"] } ?? [])
            try await launch(fromCluster ? .abortFromCluster(digest.approval(with: inputs)) : .abort, rules)
        }
    }
}
