import ArgumentParser
import Operations

struct ResumeCommand: StartResumeOrAbortCommand {
    static let configuration = CommandConfiguration(
        commandName: "resume",
        abstract: "Continues the last run where it stopped: after a pause, a halt, a crash or a power failure.",
        discussion: """
            The plan, the playbook's inputs and the --window are those of the run. Secrets come from --input-file, or you are asked for \
            them. Failed steps are tried again, and finished ones are not repeated.

              evenkeel resume
              evenkeel resume --config evenkeel.yaml --input-file secrets.txt

            If the machine that began the run is gone, another one can continue from the copy in the cluster, the \
            ConfigMap kube-system/evenkeel-campaign. If the first machine comes back, it stops before it changes \
            anything. Anyone who can edit that ConfigMap controls what runs on the nodes, so you must confirm its \
            playbook first: on a terminal, or with --playbook-digest.

              evenkeel resume --from-cluster --state-dir ~/taken-over

            Exit codes are those of `evenkeel run`.
            """
    )

    @Flag(help: "Take over the run of a machine that is gone, from its copy in the cluster.")
    var fromCluster = false

    @OptionGroup var digest: PlaybookDigestOption

    @OptionGroup(title: "Follow the run") var serving: RunMonitoringOptions

    @OptionGroup(title: "Inputs and passwords") var inputs: PlaybookInputCLIOptions

    @OptionGroup(title: "Inputs and passwords") var sudo: SudoOptions

    @OptionGroup(title: "Rules") var rules: RunExecutionOptions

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
