import ArgumentParser
import Config
import NodeAccess
import Operations
import Support

struct CordonCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "cordon",
        abstract: "Cordon nodes and record you as the owner of the cordon.",
        discussion: """
            A cordon owned by someone else is left unchanged. The command is rejected while a run is active.

              evenkeel cordon worker-7 worker-8
              evenkeel cordon worker-7 --dry-run
            """
    )

    @Argument(help: "The node names.")
    var nodes: [String]

    @Option(
        name: .customLong("state-dir"),
        help: ArgumentHelp("The state directory where runs are recorded.", valueName: "dir"),
        completion: .directory
    )
    var state: String?

    @OptionGroup var change: DryRunOptions

    @OptionGroup(title: "Cluster") var clusterOptions: ClusterOptions

    func run() async throws {
        try await CommandErrorHandler.reporting {
            let settings = try clusterOptions.settings()
            try await clusterOptions.withBackend(settings) { backend in
                let states = try await ManualCordon(backend, dryRun: change.dryRun).cordon(nodes)
                if !change.dryRun { await states.recordCordons(on: backend, settings, state: state) }
                try Console.printResult(states, as: change.output, text: states.text)
            }
        }
    }
}

struct UncordonCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "uncordon",
        abstract: "Uncordon nodes that you cordoned.",
        discussion: """
            A cordon is owned by the run or user that set it. To remove someone else's cordon, pass --owner; cordons \
            set with kubectl have no owner. A NotReady node stays cordoned unless you pass --force.

              evenkeel uncordon worker-7
              evenkeel uncordon worker-7 --owner run-20261125101500-a1b2c3
              evenkeel uncordon worker-7 --owner none --dry-run

            Exit codes: 0 all nodes are schedulable; 1 some remain cordoned (the output says why) or still have the \
            out-of-service taint.
            """
    )

    @Argument(help: "The node names.")
    var nodes: [String]

    @Option(
        help: "Remove a cordon set by this owner (`none` for kubectl). Defaults to your own USER@HOST."
    )
    var owner: String?

    @Flag(help: "Uncordon a node even if it is NotReady.")
    var force = false

    @Option(
        name: .customLong("state-dir"),
        help: ArgumentHelp("The state directory where runs are recorded.", valueName: "dir"),
        completion: .directory
    )
    var state: String?

    @OptionGroup var change: DryRunOptions

    @OptionGroup(title: "Cluster") var clusterOptions: ClusterOptions

    /// The run or user whose cordons this command removes. The default is the current user.
    ///
    /// The value `none` gives nil, which selects the cordons that Evenkeel did not set.
    private var cordonOwner: String? { ["none", "nobody"].contains(owner) ? nil : owner ?? CurrentUser.name }

    func run() async throws {
        try await CommandErrorHandler.reporting {
            let settings = try clusterOptions.settings()
            let commands = try ManualNodeCommands(settings, clusterOptions)
            try await clusterOptions.withBackend(settings) { backend in
                let password = try SudoOptions.parse([]).optionalPassword(orFrom: settings.ssh.sudoPasswordFile)
                let steps = tryOrLog { try SSHAccessResolver(settings, clusterOptions) }.map {
                    PlaybookStillRunningCheck($0, become: settings.ssh.become, sudoPassword: password)
                }
                var manualCordon = ManualCordon(backend, dryRun: change.dryRun, runningStepCheck: steps)
                manualCordon.uncordonsNotReadyNodes = force
                let recorded = await CordonCommandResult.recordedCordons(
                    of: cordonOwner,
                    on: backend,
                    settings,
                    state: state
                )
                let states = try await manualCordon.uncordon(nodes, of: cordonOwner, recorded: recorded)
                if !change.dryRun, let cordonOwner {
                    await states.recordUncordons(in: cordonOwner, on: backend, settings, state: state)
                }
                try Console.printResult(states, as: change.output, text: states.text)
                if !change.dryRun {
                    try await commands.runAfterReturn(for: states.nodes.filter(\.changed).map(\.node), on: backend)
                }
                let left = states.stillCordoned
                if !left.isEmpty {
                    throw CommandError(
                        "cannot uncordon \(left.joined(separator: ", ")) because the cordon was set by someone else; to remove it anyway, pass --owner NAME (or --owner none for a cordon set with kubectl)"
                    )
                }
                if !states.nodesWithRunningStep.isEmpty {
                    throw CommandError(
                        "these nodes stayed cordoned because a playbook step is still running on them: \(states.nodesWithRunningStep.joined(separator: ", "))"
                    )
                }
                if !states.notReady.isEmpty {
                    throw CommandError(
                        "NotReady nodes were left cordoned (\(states.notReady.joined(separator: ", "))): fix the nodes, or add --force"
                    )
                }
                let closed = states.stillOutOfService
                if !closed.isEmpty {
                    throw CommandError(
                        "regular pods cannot run on \(closed.joined(separator: ", ")), because the out-of-service taint is still set"
                    )
                }
            }
        }
    }
}
