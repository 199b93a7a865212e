import Agent
import ArgumentParser
import BackendAPI
import ClusterModel
import Config
import Foundation
import Operations
import Storage
import Support

struct AgentCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "agent",
        abstract: "Run signed maintenance orders at an air-gapped site and report the results.",
        discussion: """
            The agent runs orders, which are signed requests for maintenance. It fetches them from a directory or a \
            Git branch and accepts no inbound connections. It verifies each order's signatures, target cluster, serial \
            number and validity period, then runs the order's plan as `evenkeel run` does. The `orders` section of the \
            config file defines who may sign.

            Run the agent as a service, or from a timer with --once. As a service, it also measures the SLOs in \
            `objectives`, as `evenkeel watch` does.

            If `deadMachines` is set, the agent force-deletes pods stuck on powered-off machines.

              evenkeel agent --config /etc/evenkeel/evenkeel.yaml
              evenkeel agent --once

            Exit codes: 0 stopped by a signal or finished with --once, 1 failed, 64 usage error.
            """
    )

    @Flag(help: "Poll for orders once, run them, report, and exit.")
    var once = false

    @Flag(help: "Trust this host's clock even if it has gone backward.")
    var trustClock = false

    @Flag(help: .hidden)
    var trial = false

    @OptionGroup var service: UnattendedCommandOptions

    @OptionGroup(title: "Cluster") var clusterOptions: ClusterOptions

    func run() async throws {
        try await CommandErrorHandler.reporting {
            // Switch to a newer Evenkeel executable if the agent has installed one. Do this first, because only that
            // version might understand the settings.
            if !trial { selfUpdate.execSelected(arguments) }
            let settings = try clusterOptions.settings()
            let agent = try await agent(settings)
            if trial { return try await agent.runTrial() }
            if trustClock { try agent.trustClock() }
            let machines = DeadMachineMonitor(clusterOptions, agent.program, agent.maintenance)
            if once {
                try await untilSignalled([{ try await checkOnce(agent, machines) }])
                // If a remote instruction has just delivered a new Evenkeel executable, switch to it. That executable
                // then carries out the instruction.
                return selfUpdate.execSelected(arguments)
            }
            let interval = settings.remoteAgent.pollInterval
            let health = AgentHealthMonitor(clusterOptions: clusterOptions, agent: agent, time: MonotonicWallClock())
            try await untilSignalled([{ try await poll(every: interval, agent) }, machines.watch, health.watch]) {
                Console.printNote(
                    "evenkeel: polling for orders every \(DurationFormatter.text(interval)); press Ctrl-C to stop"
                )
            }
        }
    }

    /// Checks once for failed machines, and then for new remote instructions, even if the first check throws.
    private func checkOnce(_ agent: RemoteSiteAgent, _ machines: DeadMachineMonitor) async throws {
        var failure = agent.cluster.connectionError
        do { if failure == nil { try await machines.check(once: true) } } catch {
            try Task.checkCancellation()
            failure = "\(error)"
        }
        try await agent.poll()
        if let failure { throw CommandError(failure) }
    }

    /// Polls forever for new remote instructions. Logs network errors and tries again.
    private func poll(every interval: Duration, _ first: RemoteSiteAgent) async throws {
        var agent = first
        while true {
            do {
                if let problem = agent.cluster.connectionError {
                    Console.printNote("evenkeel: \(problem); retrying")
                }
                try await agent.poll()
                selfUpdate.execSelected(arguments)
            } catch {
                try Task.checkCancellation()
                Console.printNote("evenkeel: \(error); retrying")
            }
            try await MonotonicWallClock().sleep(until: MonotonicWallClock().now + interval)
            // Reload the settings. If they are invalid, the agent keeps working with the last valid settings.
            do { agent = try await self.agent(try clusterOptions.settings(), lastKnown: agent.cluster) } catch {
                try Task.checkCancellation()
                Console.printNote("evenkeel: \(error); keeping the previous config")
            }
        }
    }

    private var arguments: [String] { Array(CommandLine.arguments.dropFirst()) }

    private var selfUpdate: SelfUpdate { service.selfUpdate(at: clusterOptions) }

    /// Creates the agent, which fetches and carries out signed remote instructions.
    private func agent(
        _ settings: Settings,
        lastKnown: ClusterStatusCachedByAgent? = nil
    ) async throws -> RemoteSiteAgent {
        let orders = settings.remoteAgent
        guard let from = orders.source, orders.signersFile != nil else {
            throw CommandError(
                "\(clusterOptions.settingsFileName): the agent requires both `orders.from` (where to fetch orders) and `orders.signers` (who may sign them)",
                code: .usage
            )
        }
        let cluster = try await cluster(settings, lastKnown: lastKnown)
        let name = ClusterIdentity(cluster.name, identity: cluster.identity)
        return RemoteSiteAgent(
            orders,
            from: from,
            cluster: cluster,
            program: try service.subprocessRunner(on: name, at: clusterOptions),
            updates: selfUpdate,
            arguments: arguments,
            maintenance: MaintainCommandDataStore(
                clusterOptions,
                settings,
                cluster: name,
                state: try service.stateFolder(on: name),
                followsOrders: true
            ),
            release: ProgramVersion.version,
            authorities: settings.caFile,
            time: SystemWallClock(),
            uptime: { .seconds(ProcessInfo.processInfo.systemUptime) },
            note: { Console.printNote($0) }
        )
    }

    /// Reads the cluster's name and other details. If the cluster is unreachable, returns the last known values. So the
    /// agent can still send reports and revoke instructions.
    ///
    /// While a self-update tests a new executable, it throws instead.
    private func cluster(
        _ settings: Settings,
        lastKnown: ClusterStatusCachedByAgent?
    ) async throws -> ClusterStatusCachedByAgent {
        do { return try await clusterOptions.withBackend(settings) { try await Self.cluster(of: $0, settings) } } catch
            where !trial && !Task.isCancelled
        {
            let runs = clusterOptions.localClusterName(settings).flatMap { name in
                tryOrLog { try service.stateFolder(on: ClusterIdentity(name)) }
            }
            guard var last = try lastKnown ?? runs.flatMap(ClusterStatusCachedByAgent.lastKnown(in:)) else {
                throw error
            }
            last.connectionError = "\(error)"
            return last
        }
    }

    private static func cluster(
        of backend: any ClusterBackend,
        _ settings: Settings
    ) async throws -> ClusterStatusCachedByAgent {
        guard let identity = try await backend.identity() else {
            throw CommandError(
                "cannot identify the cluster; grant the agent `get` permission on the kube-system namespace"
            )
        }
        return ClusterStatusCachedByAgent(
            name: settings.cluster ?? backend.clusterName,
            identity: identity,
            hasSnapshots: backend.snapshotSource != nil,
            certificateExpiry: try await backend.clientCertificateExpiry()
        )
    }
}
