import ArgumentParser
import ClusterModel
import Config
import Execution
import NodeAccess
import Operations
import PlanModel
import Reporting
import Support

struct DrainCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "drain",
        abstract: "Drain a node, respecting all PodDisruptionBudgets, and leave it cordoned.",
        discussion: """
            Before the first eviction, the drain verifies that every pod fits on another node. It waits for each \
            replacement pod. If the drain fails or you press Ctrl-C, the node is uncordoned, unless it was already \
            cordoned.

              evenkeel drain worker-7 --dry-run
              evenkeel drain worker-7 --timeout 10m --reason "disk swap, OPS-412"
              evenkeel drain worker-7 \\
                --waive "bare-pod shop/debug until $(date -I -d tomorrow): unused"

            Pods cannot terminate on a dead machine. If you confirm with --powered-off or --off-check that it is \
            powered off, Kubernetes 1.26 and later removes them: the drain applies the \
            node.kubernetes.io/out-of-service taint until the pods are deleted and their volumes are detached. A \
            machine that is still running could write to the same volumes as the replacement pods, so a node that is \
            Ready or responds over SSH is never treated as powered off.

              evenkeel drain worker-7 \\
                --off-check 'ipmitool -H "bmc-$NODE" power status | grep -q off'
              evenkeel drain worker-7 --powered-off worker-7 --delete-node

            Exit codes: 0 drained; 1 failed; 3 nothing was done because of the listed obstacles; 4 gave up safely; 130 \
            interrupted safely.
            """
    )

    @Argument(help: "The node to drain.")
    var node: String

    @Flag(help: "Show what would happen to each pod and why, without making changes.")
    var dryRun = false

    @Option(
        help: """
            The reason for the drain. Shown in `evenkeel status` and in a Node annotation until the node is \
            uncordoned.
            """
    )
    var reason: String?

    @OptionGroup var options: DrainOptions

    @OptionGroup(title: "Powered-off node") var off: PoweredOffNodeOptions

    @Flag(help: "Also delete the Node object, for a powered-off machine that will not come back.")
    var deleteNode = false

    @Option(help: "Output format of the final result: text or json.")
    var output: OutputFormat = .text

    @Option(
        name: .customLong("state-dir"),
        help: ArgumentHelp(
            """
            The state directory where drains are recorded. Defaults to a per-cluster directory in the user's state \
            directory.
            """,
            valueName: "dir"
        ),
        completion: .directory
    )
    var state: String?

    @OptionGroup var verbosity: VerbosityOptions

    @OptionGroup(title: "Snapshot") var snapshot: SnapshotInputOptions

    @OptionGroup(title: "Privilege escalation") var sudo: SudoOptions

    @OptionGroup(title: "Cluster") var clusterOptions: ClusterOptions

    func validate() throws {
        if let reason, reason.isEmpty || reason.count > 500 || TerminalText.sanitized(reason) != reason {
            throw ValidationError("--reason must be one line of at most 500 characters")
        }
        if deleteNode, !off.isRequested {
            throw ValidationError("--delete-node requires a powered-off machine: add --powered-off or --off-check")
        }
        if !dryRun, !snapshot.cluster.isEmpty {
            throw ValidationError("cannot drain a snapshot: add --dry-run, or remove --snapshot")
        }
        if off.isRequested, !snapshot.cluster.isEmpty {
            throw ValidationError("--snapshot cannot be used with --powered-off or --off-check")
        }
    }

    func run() async throws {
        try await CommandErrorHandler.reporting {
            let settings = try clusterOptions.settings()
            if snapshot.cluster.isEmpty {
                let usedOptions = options.allowed.flags.systemOptions + off.systemOptions + clusterOptions.systemOptions
                try clusterOptions.requireEffect(of: usedOptions, settings)
            }
            let now = MonotonicWallClock().now
            let policy = try options.policy(over: settings.policy, file: clusterOptions.settingsFileName, at: now)
            if off.isRequested {
                return try await drainPoweredOffNode(settings, waivers: policy.waivers.filter { now < $0.expires })
            }
            let drain = ManualDrain(of: node, policy, settings.timeouts, timeout: options.timeout, reason: reason)
            if dryRun {
                let cluster = try await snapshot.source().read(
                    settings.following(policy),
                    through: clusterOptions.clusterAccess
                ).cluster
                let forecast = try drain.forecast(on: cluster)
                try Console.printResult(forecast, as: output, text: forecast.text)
                if forecast.isBlocked { throw ExitCode(ExitStatus.nothingPlanned.rawValue) }
                return
            }
            let commands = try ManualNodeCommands(settings, clusterOptions)
            let outcome = try await clusterOptions.withBackend(settings.following(policy)) { backend in
                try await drain.run(on: backend, settings, commands, state: state, verbosity.level)
            }
            switch outcome {
            case .drained(let result):
                let uncordonCommand = ShellCommandFormatter.command(["uncordon", node] + clusterOptions.arguments)
                try Console.printResult(result, as: output, text: result.summary(uncordonCommand: uncordonCommand))
            case .blocked(let forecast):
                try Console.printResult(forecast, as: output, text: forecast.text)
                throw ExitCode(ExitStatus.nothingPlanned.rawValue)
            }
        }
    }

    /// Drains a node whose machine is powered off.
    private func drainPoweredOffNode(_ settings: Settings, waivers: [Waiver]) async throws {
        var access = try SSHAccessResolver(settings, clusterOptions)
        access.sudoPassword = try sudo.optionalPassword(orFrom: settings.ssh.sudoPasswordFile)
        let drain = PoweredOffNodeDrainer(of: node, off.proof, deletesNode: deleteNode, waivers: waivers, access)
        try await clusterOptions.withBackend(settings) { backend in
            if dryRun { return Console.printResult(try await drain.forecast(on: backend)) }
            let limit = options.timeout ?? settings.timeouts.drain
            let result = try await drain.run(on: backend, settings, state: state, limit: limit, reason: reason)
            await backend.tryToShow(reason, on: node)
            try Console.printResult(result, as: output, text: result.text)
        }
    }
}
