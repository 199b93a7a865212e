import ArgumentParser
import BackendAPI
import Config
import Execution
import Foundation
import NodeAccess
import Operations
import Rollout
import Support

/// A command that starts, resumes or aborts a run, or undoes one of its nodes.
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

/// The command-line options that `run`, `resume`, `abort` and `undo` share: the state folder, the output format and the
/// approval.
struct CommonRunOptions: ParsableArguments {
    @Option(
        name: .customLong("state-dir"),
        help: ArgumentHelp(
            """
            The state directory where runs are recorded. Defaults to a per-cluster directory in the user's state \
            directory.
            """,
            valueName: "dir"
        ),
        completion: .directory
    )
    var state: String?

    @Option(help: "Output format of the final result: text or json.")
    var output: OutputFormat = .text

    /// `evenkeel agent` passes this flag. Playbook steps may then run on the local computer only if the settings have
    /// `allowOperatorSteps`.
    @Flag(help: .hidden)
    var fromOrder = false

    @Option(
        name: .customLong("ticket"),
        help: ArgumentHelp("A ticket to record for this change. Repeatable.", valueName: "text")
    )
    var tickets: [String] = []

    @Option(
        name: .customLong("approved-by"),
        help: ArgumentHelp(
            "An approver to record for this change. Repeatable.",
            valueName: "name"
        )
    )
    var approvers: [String] = []

    /// `evenkeel agent` passes the number, the note and the signers of its order as JSON.
    @Option(help: .hidden, transform: { try JSONDecoder().decode(RunApproval.self, from: Data($0.utf8)) })
    var orderApproval: RunApproval?

    var approval: RunApproval? {
        orderApproval
            ?? (tickets.isEmpty && approvers.isEmpty ? nil : RunApproval(tickets: tickets, approvers: approvers))
    }

    func validate() throws {
        for (option, texts) in [("--ticket", tickets), ("--approved-by", approvers)]
        where texts.contains(where: {
            $0.allSatisfy(\.isWhitespace) || $0.count > 200 || $0.contains(where: \.isNewline)
        }) {
            throw ValidationError("\(option) must be one line of 1 to 200 characters")
        }
    }
}

extension StartResumeOrAbortCommand {
    /// Starts, resumes or aborts a run, and executes it until it ends.
    ///
    /// - Parameters:
    ///   - off: the options for a powered-off node. Nil for an abort and an undo.
    ///   - serving: the options for monitoring the run. Nil for an abort and an undo.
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
        var settings = try clusterOptions.settings()
        if options.fromOrder, !settings.remoteAgent.allowsNodeCommands { settings.nodeCommands = NodeCommandSettings() }
        let systemOptions = clusterOptions.systemOptions + rules.flags.systemOptions + (off?.systemOptions ?? [])
        try clusterOptions.requireEffect(of: systemOptions, settings)
        let providedInputs = inputs.providedInputs(settings: settings)
        let context = OperationContext.terminal
        // Report invalid options and inputs before prompting for any secret.
        let runRules = try rules.executionSettings(over: settings, from: context.time.now)
        if case .execute(let source) = aim { try providedInputs.validate(for: source.plan, in: context) }
        var access = try SSHAccessResolver(settings, clusterOptions)
        let password = try sudo.password(orFrom: settings.ssh.sudoPasswordFile)
        access.sudoPassword = password
        var request = RunRequest(aim, settings, access, rules: runRules, in: context)
        (request.stateFolder, request.settingsPath) = (options.state, clusterOptions.config)
        (request.sudoPassword, request.inputs, request.powerOffProof) = (password, providedInputs, off?.proof)
        request.followsOrder = options.fromOrder
        (request.isQuiet, request.approval) = (verbosity.level == .quiet, options.approval)
        var launch = RunLauncher(
            request: request,
            origin: SavedRunOptions(self, rules),
            loadBalancer: clusterOptions.clusterAccess.loadBalancerSettings(settings),
            clusterOptions: clusterOptions,
            metricsAddress: serving?.metrics,
            showsWebPage: serving?.board == true,
            verbosity: verbosity.level,
            output: options.output
        )
        try await launch.rollBackIfAPIIsDown {
            do {
                return try await !clusterOptions.withBackend(settings, access: access, sudoPassword: password) {
                    try await $0.isReady()
                }
            } catch {
                if case ClusterAPIError.unreachable = error { return true }
                return false
            }
        }
        let wait = await aim.apiServerWaiter(state: options.state, cluster: clusterOptions.localClusterName(settings))
        launch.request.apiServerWaiter = wait
        try await clusterOptions.withBackend(settings, access: access, sudoPassword: password, serverWait: wait) {
            try await launch.run(on: $0)
        }
    }
}
