import ArgumentParser
import Config
import Execution
import NodeAccess
import Operations
import Support

/// A command that starts, resumes or aborts a run.
///
/// Do not nest its option groups. A debug build would start slowly, because ArgumentParser validates nested groups
/// repeatedly.
protocol StartResumeOrAbortCommand: AsyncParsableCommand, Sendable {
    var clusterOptions: ClusterOptions { get }
    var options: CommonRunOptions { get }
    var inputs: PlaybookInputCLIOptions { get }
    var sudo: SudoOptions { get }
    var verbosity: VerbosityOptions { get }
}

/// The command-line options that `run`, `resume` and `abort` share: the state folder and the output format.
struct CommonRunOptions: ParsableArguments {
    @Option(
        name: .customLong("state-dir"),
        help: ArgumentHelp(
            "The folder that runs are recorded in; by default one for each cluster in the user's state folder.",
            valueName: "folder"
        ),
        completion: .directory
    )
    var state: String?

    @Option(help: "text or json: what is printed at the end.")
    var output: OutputFormat = .text

    /// `evenkeel agent` passes this flag. Playbook steps may then run on the local computer only if the settings have
    /// `allowOperatorSteps`.
    @Flag(help: .hidden)
    var fromOrder = false
}

extension StartResumeOrAbortCommand {
    /// Starts, resumes or aborts a run, and executes it until it ends.
    ///
    /// - Parameters:
    ///   - off: the options for a powered-off node. Nil for an abort.
    ///   - serving: the options for monitoring the run. Nil for an abort.
    func launch(
        _ aim: RunLaunchMode,
        _ rules: RunExecutionOptions,
        off: PoweredOffNodeOptions? = nil,
        serving: RunMonitoringOptions? = nil
    ) async throws {
        if serving?.detach == true, !BackgroundProcess.isChild {
            guard let code = try BackgroundProcess.start() else { return }
            throw ExitCode(code)
        }
        let settings = try clusterOptions.settings()
        let systemOptions = clusterOptions.systemOptions + rules.flags.systemOptions + (off?.systemOptions ?? [])
        try clusterOptions.requireEffect(of: systemOptions, settings)
        let providedInputs = inputs.providedInputs(settings: settings)
        let context = OperationContext.terminal
        // Report invalid options and inputs before prompting for any secret.
        let runRules = try rules.executionSettings(over: settings, from: context.time.now)
        if case .execute(let source) = aim { try providedInputs.validate(for: source.plan, in: context) }
        let access = try SSHAccessResolver(settings, clusterOptions)
        let password = try sudo.password(orFrom: settings.ssh.sudoPasswordFile)
        let wait = await aim.apiServerWaiter(state: options.state, cluster: clusterOptions.localClusterName(settings))
        var request = RunRequest(aim, settings, access, rules: runRules, in: context)
        (request.stateFolder, request.settingsPath) = (options.state, clusterOptions.config)
        (request.sudoPassword, request.inputs, request.powerOffProof) = (password, providedInputs, off?.proof)
        (request.followsOrder, request.apiServerWaiter) = (options.fromOrder, wait)
        request.isQuiet = verbosity.level == .quiet
        let launch = RunLauncher(
            request: request,
            origin: SavedRunOptions(self, rules),
            metricsAddress: serving?.metrics,
            showsWebPage: serving?.board == true,
            failsOnSkippedNodes: rules.requireAll,
            verbosity: verbosity.level,
            output: options.output
        )
        try await clusterOptions.withBackend(settings, access: access, sudoPassword: password, serverWait: wait) {
            try await launch.run(on: $0)
        }
    }
}
