import ArgumentParser
import Config
import Execution
import NodeAccess
import Support

/// A command that takes a run up. Its groups of options stand side by side, as a debug build checks a group again for each
/// around it.
protocol RunResumeOrAbortCommand: AsyncParsableCommand, Sendable {
    var site: ClusterOptions { get }
    var options: CommonRunOptions { get }
    var inputs: RunInputOptions { get }
    var sudo: SudoOptions { get }
    var verbosity: VerbosityOptions { get }
}

/// What `run`, `resume` and `abort` take alike, besides what other commands take too.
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
}

extension RunResumeOrAbortCommand {
    /// Takes a run up and drives it to its end.
    ///
    /// - Parameters:
    ///   - off: nil where the run is given up, as `serving`.
    func launch(
        _ aim: RunLaunchAction,
        _ rules: RunExecutionOptions,
        off: PoweredOffOptions? = nil,
        serving: FollowRunOptions? = nil
    ) async throws {
        if serving?.detach == true, !BackgroundProcess.isChild {
            guard let code = try BackgroundProcess.start() else { return }
            throw ExitCode(code)
        }
        let settings = try site.settings()
        let systemOptions = site.systemOptions + rules.flags.systemOptions + (off?.systemOptions ?? [])
        try site.requireEffect(of: systemOptions, settings)
        let providedInputs = inputs.providedInputs(at: settings)
        // Wrong options and inputs are told before anything is asked for.
        let runRules = try rules.rules(over: settings, from: MonotonicWallClock().now)
        if case .execute(let source) = aim { _ = try PlaybookWithInputs(source.plan, providedInputs, ask: { _ in "" }) }
        let access = try SSHAccessResolver(settings, site)
        let password = try sudo.password(orFrom: settings.ssh.sudoPasswordFile)
        var launch = RunLauncher(
            aim,
            settings,
            access,
            sudoPassword: password,
            rules: runRules,
            origin: SavedRunOptions(self, rules),
            release: ProgramVersion.version
        )
        (launch.state, launch.config, launch.inputs) = (options.state, site.config, providedInputs)
        (launch.powerOffProof, launch.metrics, launch.showsWebPage) = (
            off?.proof, serving?.metrics, serving?.board == true
        )
        (launch.requiresAll, launch.verbosity, launch.output) = (rules.requireAll, verbosity.level, options.output)
        let wait = await aim.serverWait(state: options.state, cluster: site.localClusterName(settings))
        launch.serverWait = wait
        try await site.withBackend(settings, access: access, sudoPassword: password, serverWait: wait) { [launch] in
            try await launch.run(on: $0)
        }
    }
}
