import ArgumentParser
import Operations

struct ResumeCommand: StartResumeOrAbortCommand {
    static let configuration = CommandConfiguration(
        commandName: "resume",
        abstract: "Resume the latest run after a pause, halt, crash or power failure.",
        discussion: """
            The run continues where it stopped, with its original plan, playbook inputs and --window. Secrets are read \
            from --input-file or prompted for. Failed steps are retried; completed steps are not repeated.

              evenkeel resume
              evenkeel resume --config evenkeel.yaml --input-file secrets.txt

            If the host that started the run is gone, another host can take over from the copy in the ConfigMap \
            kube-system/evenkeel-campaign. If the original host comes back, it stops before making any changes. Anyone \
            who can edit that ConfigMap controls what runs on the nodes, so you must first confirm its playbook, \
            either interactively or with --playbook-digest.

              evenkeel resume --from-cluster --state-dir ~/taken-over

            Exit codes are the same as for `evenkeel run`.
            """
    )

    @Flag(
        help: """
            Resume from the run state saved in the cluster. Use this if the machine that started the run is no longer \
            available.
            """
    )
    var fromCluster = false

    @OptionGroup var digest: PlaybookDigestOption

    @OptionGroup(title: "Monitoring") var serving: RunMonitoringOptions

    @OptionGroup(title: "Inputs and passwords") var inputs: PlaybookInputCLIOptions

    @OptionGroup(title: "Inputs and passwords") var sudo: SudoOptions

    @OptionGroup(title: "Execution") var rules: RunExecutionOptions

    @OptionGroup(title: "Powered-off node") var off: PoweredOffNodeOptions

    @OptionGroup(title: "Cluster") var clusterOptions: ClusterOptions

    @OptionGroup var options: CommonRunOptions

    @OptionGroup var verbosity: VerbosityOptions

    func validate() throws { try digest.check(fromCluster: fromCluster) }

    func run() async throws {
        try await CommandErrorHandler.reporting {
            try await launch(
                fromCluster ? .takeOver(digest.approval(with: inputs)) : .resume,
                rules,
                off: off,
                serving: serving
            )
        }
    }
}
