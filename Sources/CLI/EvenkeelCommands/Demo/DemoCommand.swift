import ArgumentParser
import Config
import Foundation
import Operations
import Rollout
import Simulation
import Storage
import Support
import UnixSignals

extension PolicySettings.NextWaveStartMode: ExpressibleByArgument {}
extension PracticeFault: ExpressibleByArgument {}

struct DemoCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "demo",
        abstract: "Upgrade a disposable simulated cluster of 12 nodes in 3 zones, over real SSH.",
        discussion: """
            Starts a simulated cluster and an SSH server, both on loopback only, then plans an upgrade, runs it and \
            prints the report. One node is slow, to show that the others do not wait for it. The demo then applies a \
            bad patch that breaks the pod network, and that run halts at the first node. Everything is cleaned up \
            afterward. The demo takes about two minutes and times out after ten.

              evenkeel demo
              evenkeel demo --pace wave          to see the difference
              evenkeel demo --state-dir demo
              evenkeel report --state-dir demo --output html > report.html

            With --stay, the cluster keeps running for practice until you press Ctrl-C. The demo prints one line to \
            enter in a second terminal, where you can run any command and your own playbooks, and inject or clear \
            faults:

              evenkeel demo --stay
              evenkeel demo --break hang --node worker-2
              evenkeel demo --repair hang

            With --swarm, the demo instead reboots the hosts of a real Docker Swarm, on separate Docker engines. This \
            takes about five minutes and requires root and Docker:

              sudo evenkeel demo --swarm
            """
    )

    @Option(help: "Seed for the simulation. A different seed generates a different cluster.")
    var seed: UInt64 = 1

    @Option(
        help:
            "When to start each node: eager (as soon as it is safe) or wave (wave by wave), as in `evenkeel run --pace`."
    )
    var pace: PolicySettings.NextWaveStartMode?

    @Option(
        name: .customLong("state-dir"),
        help: ArgumentHelp(
            "Keep the run's records in this directory, for `evenkeel report --state-dir DIRECTORY`.",
            valueName: "dir"
        )
    )
    var keep: String?

    @Flag(help: "Run the demo against a real Docker Swarm on this host instead of the simulated cluster.")
    var swarm = false

    @Flag(help: "Start a practice cluster and keep it up until Ctrl-C, without running anything on it.")
    var stay = false

    @Option(
        name: .customLong("break"),
        help: ArgumentHelp("Inject a fault into the practice cluster. Repeatable.", valueName: "fault")
    )
    var broken: [PracticeFault] = []

    @Option(
        name: .customLong("repair"),
        help: ArgumentHelp(
            "Clear a fault from the practice cluster. Repeatable.",
            valueName: "fault"
        )
    )
    var repaired: [PracticeFault] = []

    @Option(help: "With --break: the node to inject the fault into.")
    var node: String?

    @OptionGroup var verbosity: VerbosityOptions

    func validate() throws {
        if swarm, keep != nil {
            throw ValidationError("--state-dir cannot be used with --swarm")
        }
        if isPractice, swarm || keep != nil || pace != nil {
            throw ValidationError("--swarm, --state-dir and --pace do not apply to the practice cluster: remove them")
        }
        if let fault = broken.first(where: repaired.contains) {
            throw ValidationError("cannot pass \u{201C}\(fault.rawValue)\u{201D} to both --break and --repair")
        }
        guard let node else { return }
        if broken.allSatisfy({ $0.usualNode == nil }) {
            throw ValidationError("--node requires --break with one of these faults: hang, fail or down")
        }
        if !PracticeCluster.nodeNames.contains(node) {
            throw ValidationError(
                "unknown node \u{201C}\(node)\u{201D} for --node: use cp-1 to cp-3, or worker-1 to worker-9"
            )
        }
    }

    private var isPractice: Bool { stay || !broken.isEmpty || !repaired.isEmpty }

    func run() async throws {
        try await CommandErrorHandler.reporting {
            if isPractice {
                let practice = PracticeClusterCommands(broken: broken, repaired: repaired, node: node)
                if stay { return try await practice.start(seed: seed) }
                return try await practice.switchFaults()
            }
            // The demo's commands must not inherit the setup for a practice cluster.
            unsetenv(PracticeEnvironment.variable)
            if swarm { return try await SwarmDemo(runOptions: runOptions + LogDestination.childArguments).run() }
            let record = keep.map { URL(fileURLWithPath: $0).path }
            if let record { try await Self.requireNoUnfinishedRun(in: record) }
            let folder = try DemoTemporaryDirectory()
            defer { folder.remove() }
            try folder.writePlaybooks()
            let sshd = try await DemoSSHServer.prepare(in: folder, addresses: (1...12).map { "127.0.77.\($0)" })
            let server = FakeAPIServer(
                cluster: .demo(seed: seed, startingAt: MonotonicWallClock().now),
                speed: 2
            )
            let walkthrough = DemoWalkthrough(
                folder: folder,
                sshPort: sshd.port,
                stateFolder: record,
                runOptions: runOptions
            )
            try await withThrowingTaskGroup(of: Void.self) { group in
                defer { group.cancelAll() }
                group.addTask { try await server.run() }
                group.addTask { try await sshd.run() }
                group.addTask { try await DemoKubelet(server: server, folder: folder).run() }
                group.addTask { try await Self.throwOnSignal(keeping: record) }
                try folder.write(try await server.kubeconfig(), to: "kubeconfig")
                try folder.writeSettings(port: sshd.port)
                group.addTask { try await DemoTimeLimit().run { try await walkthrough.run() } }
                // Wait for the first task to end. Normally that is the demo itself, unless a server fails or a signal
                // arrives.
                try await group.next()
            }
        }
    }

    private var runOptions: [String] {
        let volume = verbosity.level == .quiet ? ["--quiet"] : verbosity.level == .verbose ? ["--verbose"] : []
        return (pace.map { ["--pace", $0.rawValue] } ?? []) + volume
    }

    /// Throws if the state folder contains an unfinished run, for example from an interrupted demo. Such a run cannot
    /// be resumed, and would block the new demo.
    private static func requireNoUnfinishedRun(in record: String) async throws {
        guard let journal = tryOrLog({ try JournalLocation(stateFolder: record).journal() }),
            let last = try await journal.runs().first
        else {
            return
        }
        let history = try await RunHistory.read(last, from: journal, isLast: true)
        if [.finished, .aborted].contains(history.state) { return }
        throw CommandError(
            "--state-dir \(record) contains an unfinished run; delete the directory, or use another one",
            code: .usage
        )
    }

    /// Waits for a termination signal and then throws, so that the demo cleans up as after a failure.
    static func throwOnSignal(keeping record: String?) async throws {
        for await _ in await UnixSignalsSequence(trapping: terminationSignals) {
            let left = record.map { "the simulated cluster has been removed; the run's records remain in \($0)" }
            throw CommandError("interrupted: \(left ?? "the demo left nothing behind")", code: .interrupted)
        }
    }
}
