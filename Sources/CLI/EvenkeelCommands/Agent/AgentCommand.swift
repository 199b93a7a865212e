import ArgumentParser
import BackendAPI
import ClusterModel
import Config
import RemoteAgent
import Storage
import Support

struct AgentCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "agent",
        abstract: "Follows signed orders at a closed site, and reports back.",
        discussion: """
            The agent fetches orders from a folder or a Git branch; it accepts no connections. It checks the signatures, the \
            cluster, the serial number and the dates, then runs the plan as `evenkeel run` does. `orders` in the settings file \
            says who may sign. Run it as a service, or with --once from a timer. With `deadMachines`, it also frees the pods of \
            machines that are off.

              evenkeel agent --config /etc/evenkeel/evenkeel.yaml
              evenkeel agent --once

            Exit codes: 0 ended by a signal or with --once, 1 failed, 64 wrong usage.
            """
    )

    @Flag(help: "Check for orders once, run them, report, and exit.")
    var once = false

    @Flag(help: "Accept this machine's clock as correct, even if it showed a later time before.")
    var trustClock = false

    @Flag(help: .hidden)
    var trial = false

    @OptionGroup var service: UnattendedCommandOptions

    @OptionGroup(title: "Cluster") var clusterOptions: ClusterOptions

    func run() async throws {
        try await CommandErrorHandler.reporting {
            // The agent may have installed a newer Evenkeel executable earlier. If so, replace this process with that
            // executable. Do so before reading the settings, because only the newer version may understand them.
            if !trial { selfUpdate.execSelected(arguments) }
            let settings = try clusterOptions.settings()
            let agent = try await agent(settings)
            if trial { return try await agent.runTrial() }
            if trustClock { try agent.trustClock() }
            let machines = DeadMachineMonitor(clusterOptions, agent.program, agent.maintenance)
            if once {
                try await untilSignalled([{ try await checkOnce(agent, machines) }])
                // If an order (a signed remote instruction) has just delivered a new Evenkeel executable, switch to it.
                // The new executable then carries out the order.
                return selfUpdate.execSelected(arguments)
            }
            let interval = settings.orders.pollInterval
            try await untilSignalled([{ try await poll(every: interval, agent) }, machines.watch]) {
                Console.printNote(
                    "evenkeel: checks for orders every \(DurationFormatter.text(interval)); Ctrl-C ends it"
                )
            }
        }
    }

    /// Does the agent's work once. First checks for nodes whose machine has failed. Then checks for new orders (signed
    /// remote instructions), even if the first check has thrown an error.
    private func checkOnce(_ agent: RemoteSiteAgent, _ machines: DeadMachineMonitor) async throws {
        var failure = agent.cluster.connectionError
        do { if failure == nil { try await machines.check(once: true) } } catch {
            try Task.checkCancellation()
            failure = "\(error)"
        }
        try await agent.poll()
        if let failure { throw CommandError(failure) }
    }

    /// Polls forever for new orders (signed remote instructions). After a network error or an unreachable cluster, logs
    /// the error and tries again.
    private func poll(every interval: Duration, _ first: RemoteSiteAgent) async throws {
        var agent = first
        while true {
            do {
                if let problem = agent.cluster.connectionError {
                    Console.printNote("evenkeel: \(problem); tries again")
                }
                try await agent.poll()
                selfUpdate.execSelected(arguments)
            } catch {
                try Task.checkCancellation()
                Console.printNote("evenkeel: \(error); tries again")
            }
            try await MonotonicWallClock().sleep(until: MonotonicWallClock().now + interval)
            // Reload the settings. If they are invalid, the agent keeps working with the last valid settings.
            do { agent = try await self.agent(try clusterOptions.settings(), known: agent.cluster) } catch {
                try Task.checkCancellation()
                Console.printNote("evenkeel: \(error); keeps its earlier settings")
            }
        }
    }

    private var arguments: [String] { Array(CommandLine.arguments.dropFirst()) }

    private var selfUpdate: SelfUpdate { service.selfUpdate(at: clusterOptions) }

    /// Creates the agent, which fetches and carries out orders (signed remote instructions) for this cluster.
    ///
    /// - Parameter known: the cluster's details from this process's last successful connection.
    private func agent(_ settings: Settings, known: AgentClusterInfo? = nil) async throws -> RemoteSiteAgent {
        let orders = settings.orders
        guard let from = orders.source, orders.signers != nil else {
            throw CommandError(
                "\(clusterOptions.file): orders: `from` and `signers` are missing: say where orders come from, and who may sign",
                code: .usage
            )
        }
        let cluster = try await cluster(settings, known: known)
        let name = ClusterIdentity(cluster.name, identity: cluster.identity)
        return RemoteSiteAgent(
            orders,
            from: from,
            cluster: cluster,
            program: try service.program(on: name, at: clusterOptions, arguments: arguments),
            maintenance: RealScheduledMaintenanceContext(
                clusterOptions,
                settings,
                cluster: name,
                state: try service.stateFolder(on: name)
            ),
            release: ProgramVersion.version,
            authorities: settings.ca,
            time: SystemWallClock()
        ) {
            Console.printNote($0)
        }
    }

    /// Returns the cluster's details, such as its name and ID. If the cluster is unreachable, returns the last known
    /// details. So the agent can still send reports, and a remote user can still revoke an instruction.
    ///
    /// There is one exception. After a self-update, the agent tests its new executable. During that test, an
    /// unreachable cluster is an error.
    private func cluster(_ settings: Settings, known: AgentClusterInfo?) async throws -> AgentClusterInfo {
        do { return try await clusterOptions.withBackend(settings) { try await Self.cluster(of: $0, settings) } } catch
            where !trial && !Task.isCancelled
        {
            let runs = clusterOptions.localClusterName(settings).flatMap { name in
                tryOrLog { try service.stateFolder(on: ClusterIdentity(name)) }
            }
            guard var last = try known ?? runs.flatMap(AgentClusterInfo.lastKnown(in:)) else { throw error }
            last.connectionError = "\(error)"
            return last
        }
    }

    private static func cluster(of backend: any ClusterBackend, _ settings: Settings) async throws -> AgentClusterInfo {
        guard let identity = try await backend.identity() else {
            throw CommandError("the cluster does not tell its identity: allow `get` of the namespace kube-system")
        }
        return AgentClusterInfo(
            name: settings.cluster ?? backend.clusterName,
            identity: identity,
            hasSnapshots: backend.snapshots != nil,
            certificateExpiry: try await backend.clientCertificateExpiry()
        )
    }
}
