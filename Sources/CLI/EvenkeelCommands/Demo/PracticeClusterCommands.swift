import ClusterModel
import Operations
import Simulation
import Support

/// Starts the practice cluster, or switches the faults of one that is running.
struct PracticeClusterCommands: Sendable {
    let broken: [PracticeFault]
    let repaired: [PracticeFault]
    /// The node that gets the faults. Nil for the usual node of each fault.
    let node: String?

    private static let switchTimeout: Duration = .seconds(15)

    /// Runs the cluster until a termination signal arrives.
    func start(seed: UInt64) async throws {
        let folder = try DemoTemporaryDirectory()
        defer { folder.remove() }
        try await untilSignalled([
            {
                let cluster = try await PracticeCluster(in: folder)
                try folder.write(PracticeEnvironment.script(for: folder.root), to: "env")
                try setFaults(cluster.faults)
                try await cluster.run(seed: seed, now: { MonotonicWallClock().now }) {
                    Console.printNote(introduction(to: cluster, setup: folder.path("env")))
                }
            }
        ])
        Console.printNote(
            "The practice cluster has stopped and its files were removed. Close any terminals that used it."
        )
    }

    /// Switches the faults of the cluster that this terminal is set up for, and waits until they take effect.
    func switchFaults() async throws {
        guard let folder = PracticeEnvironment.folder else {
            throw CommandError(
                "this terminal is not set up for a practice cluster: start one with `evenkeel demo --stay`, and run the printed setup command here"
            )
        }
        try PracticeEnvironment.requireClusterIfSetUp()
        let faults = PracticeFaultFiles(in: folder)
        try setFaults(faults)
        let end = ContinuousClock.now + Self.switchTimeout
        while !faults.areApplied {
            guard ContinuousClock.now < end else {
                throw CommandError("the practice cluster is unreachable: restart it with `evenkeel demo --stay`")
            }
            try await ContinuousClock().sleep(for: .milliseconds(100))
        }
        Console.printResult(Self.table(of: faults))
    }

    private func setFaults(_ faults: PracticeFaultFiles) throws {
        for fault in repaired { try faults.switchOff(fault) }
        for fault in broken { try faults.switchOn(fault, node: node) }
    }

    private func introduction(to cluster: PracticeCluster, setup: String) -> String {
        let playbooks =
            cluster.isIsolated
            ? "Your own playbooks run on simulated machines that are isolated from this host."
            : "This host does not allow user namespaces, so the simulated machines are not isolated\nand only this "
                + "playbook can run. To run your own playbooks, rerun this command as root."
        return """
            A practice cluster of 12 nodes is up. In a second terminal, first run:

              . \(ShellCommandFormatter.quoted(setup))

            Evenkeel commands in that terminal then use this cluster, from any directory:

              evenkeel plan maintenance --save plan.json \\
                --playbook $\(PracticeEnvironment.variable)/\(PracticeCluster.playbookName)
              evenkeel run plan.json

            \(playbooks)
            The cluster's config file is $\(PracticeEnvironment.variable)/evenkeel.yaml.
            Inject a fault with `evenkeel demo --break FAULT`; clear it with `--repair FAULT`:

            \(Self.table(of: cluster.faults))

            Press Ctrl-C to stop the cluster.
            """
    }

    private static func table(of faults: PracticeFaultFiles) -> String {
        let active = faults.active
        return PracticeFault.allCases.map { fault in
            let name = fault.rawValue + String(repeating: " ", count: 6 - fault.rawValue.count)
            let effect = fault.effect(on: active[fault] ?? fault.usualNode ?? "")
            return "  \(name)\(active[fault] == nil ? "off" : "ON ")  \(effect)"
        }.joined(separator: "\n")
    }
}
