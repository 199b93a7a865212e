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
        abstract: "Upgrades a simulated cluster of 12 nodes in 3 zones, with real SSH, and leaves nothing behind.",
        discussion: """
            Starts a simulated cluster and an SSH server, both on loopback addresses only, then plans the upgrade, \
            runs it and reports. One of the machines is slow: the others do not wait for it. Then a bad patch \
            breaks the pod network, and the run stops at the first node. Takes about two minutes, and gives \
            up after ten on a computer that is too slow.

              evenkeel demo
              evenkeel demo --pace wave          to see the difference
              evenkeel demo --state-dir demo
              evenkeel report --state-dir demo --output html > report.html

            With --stay, the cluster stays for you to practise on, until Ctrl-C. It prints one line to type in a second \
            terminal. There you can run any command and your own playbooks, and switch faults on and off:

              evenkeel demo --stay
              evenkeel demo --break hang --node worker-2
              evenkeel demo --repair hang

            With --swarm it reboots the hosts of a real Docker Swarm instead, on separate Docker engines. That takes \
            about five minutes, and needs root and Docker:

              sudo evenkeel demo --swarm
            """
    )

    @Option(help: "Seed for the simulation: another number gives another cluster.")
    var seed: UInt64 = 1

    @Option(help: "When nodes start: eager or wave, as for `evenkeel run --pace`.")
    var pace: PolicySettings.NextWaveStartMode?

    @Option(
        name: .customLong("state-dir"),
        help: ArgumentHelp(
            "Keep the run's record in this folder, for `evenkeel report --state-dir FOLDER`.",
            valueName: "folder"
        )
    )
    var keep: String?

    @Flag(help: "Use a real Docker Swarm on this machine instead.")
    var swarm = false

    @Flag(help: "Start a practice cluster that stays until Ctrl-C, and run nothing on it.")
    var stay = false

    @Option(
        name: .customLong("break"),
        help: ArgumentHelp("Switch on a fault of the practice cluster. May be given several times.", valueName: "fault")
    )
    var broken: [PracticeFault] = []

    @Option(
        name: .customLong("repair"),
        help: ArgumentHelp(
            "Switch off a fault of the practice cluster. May be given several times.",
            valueName: "fault"
        )
    )
    var repaired: [PracticeFault] = []

    @Option(help: "With --break: the node that gets the fault.")
    var node: String?

    @OptionGroup var verbosity: VerbosityOptions

    func validate() throws {
        if swarm, keep != nil {
            throw ValidationError("--state-dir: the demo of a swarm keeps no record: remove this option")
        }
        if isPractice, swarm || keep != nil || pace != nil {
            throw ValidationError("--swarm, --state-dir and --pace do not apply to the practice cluster: remove them")
        }
        if let fault = broken.first(where: repaired.contains) {
            throw ValidationError("\(fault.rawValue): is under both --break and --repair: remove one of them")
        }
        guard let node else { return }
        if broken.allSatisfy({ $0.usualNode == nil }) {
            throw ValidationError("--node: needs --break hang, fail or down")
        }
        if !PracticeCluster.nodeNames.contains(node) {
            throw ValidationError("--node \(node): the nodes are cp-1 to cp-3, and worker-1 to worker-9")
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
            "--state-dir \(record): its last run has not come to its end: name another folder, or remove this one",
            code: .usage
        )
    }

    /// Waits for a termination signal and then throws, so that the demo cleans up as after a failure.
    static func throwOnSignal(keeping record: String?) async throws {
        for await _ in await UnixSignalsSequence(trapping: terminationSignals) {
            let left = record.map { "the simulated cluster is gone, and only the record in \($0) is left" }
            throw CommandError("interrupted: \(left ?? "the demo leaves nothing behind")", code: .interrupted)
        }
    }
}
