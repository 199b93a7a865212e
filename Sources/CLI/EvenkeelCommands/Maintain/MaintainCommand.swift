import ArgumentParser
import ClusterModel
import Config
import Execution
import Operations
import Scheduler
import Storage
import Support
import Synchronization

struct MaintainCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "maintain",
        abstract: "Run the maintenance defined in the config file, unattended, in each window.",
        discussion: """
            In each maintenance window, Evenkeel finds the nodes that need the playbook, creates a plan and runs it as \
            `evenkeel run` would. `evenkeel status` shows the result. If the plan is blocked, hooks that subscribe to \
            the `blocked` event are told why and how to fix it.

            After a node failure or `evenkeel pause`, maintenance waits until you resume or abort the run. An aborted \
            patch is retried only when the updates or the playbook change.

            Evenkeel checks the time and rereads the config file every minute. Example config:

              maintenance:
                - playbook: os-patch
                  windows: [Sat 01:00-05:00 Asia/Seoul]

              evenkeel maintain --config evenkeel.yaml

            With `deadMachines`, it also releases pods stuck on powered-off machines, like `evenkeel drain \
            --off-check`.

            To pause maintenance, set `paused: true`. To skip a day, add it to `skip`. To skip a node, annotate it \
            with evenkeel.io/hold.

            Exit codes: 0 stopped by a signal, 1 failed, 64 usage error. With --once: 0 all work is done or none is \
            due, 4 a run needs manual intervention, 6 nodes remain, 130 interrupted.
            """
    )

    @Flag(help: "Run the maintenance that is due now, print its progress, and exit.")
    var once = false

    @Option(
        help: ArgumentHelp(
            "Serve /metrics and /healthz on this address, for example 127.0.0.1:9464.",
            valueName: "address"
        )
    )
    var metricsListen: String?

    @OptionGroup var service: UnattendedCommandOptions

    @OptionGroup(title: "Cluster") var clusterOptions: ClusterOptions

    /// How often the `heartbeat` event is sent to the user's hooks (webhooks or commands).
    private static let heartbeatInterval: Duration = .seconds(300)

    func run() async throws {
        try await CommandErrorHandler.reporting {
            let settings = try clusterOptions.settings()
            if settings.maintenance.isEmpty, settings.deadMachines == nil {
                throw CommandError(
                    """
                    \(clusterOptions.settingsFileName) has no `maintenance` section: add one that defines what to run \
                    and when
                    """,
                    code: .usage
                )
            }
            _ = try settings.schedule(
                settings.maintenance,
                of: clusterOptions.settingsFileName,
                from: SystemWallClock().now
            )
            let server = try metricsListen.map(PrometheusMetricsEndpoint.init)
            let (tool, files, metrics) = try await makeCommandRunner(settings)
            let health = MaintenanceMetricsEndpoint(files) { SystemWallClock().now }
            if once { return try await runOnce(with: tool) }
            let listener = try await server?.listen()
            var tasks: [@Sendable () async throws -> Void] = [
                { try await maintain(with: tool) }, { try await sendHeartbeats(through: tool, health) },
            ]
            tasks.append(DeadMachineMonitor(clusterOptions, tool.program, tool.context).watch)
            if let listener { tasks.append { try await health.serve(listener, metrics) } }
            try await untilSignalled(tasks) { warnWithoutHook(tool) }
        }
    }

    private func warnWithoutHook(_ tool: ScheduledMaintenanceSubprocessRunner) {
        guard tool.hooks(for: HookSettings.Trigger.blocked.rawValue).isEmpty else { return }
        tool.log(
            "no hook subscribes to the `blocked` event, so failures appear only in this log and in `evenkeel status`"
        )
    }

    /// Succeeds even if the cluster is unreachable, because `evenkeel maintain` must keep running to report that
    /// problem.
    private func makeCommandRunner(
        _ settings: Settings
    ) async throws -> (ScheduledMaintenanceSubprocessRunner, MaintenanceStateFiles, LiveMetrics) {
        let name: ClusterIdentity
        do { name = try await clusterOptions.withBackend(settings) { await ClusterIdentity(of: $0, settings) } } catch {
            Console.printNote("evenkeel: \(error)")
            name = ClusterIdentity(clusterOptions.localClusterName(settings) ?? "cluster")
        }
        let folder = try service.stateFolder(on: name)
        let live = MaintainCommandDataStore(clusterOptions, settings, cluster: name, state: folder)
        var program = try service.subprocessRunner(on: name, at: clusterOptions)
        program.showsProgress = once
        let tool = ScheduledMaintenanceSubprocessRunner(program, live) {
            [file = clusterOptions.settingsFileName] in
            let settings = try live.settings()
            return try settings.schedule(settings.maintenance, of: file, from: SystemWallClock().now)
        }
        let metrics = LiveMetrics(cluster: name.name, time: MonotonicWallClock()) { [name] in
            try StateFolder.journalPath(state: folder, cluster: name)
        }
        return (tool, live.files, metrics)
    }

    private func runOnce(with tool: ScheduledMaintenanceSubprocessRunner) async throws {
        let isDone = Atomic(false)
        try await untilSignalled([
            {
                try await checkOnce(with: tool)
                isDone.store(true, ordering: .relaxed)
            }
        ]) { warnWithoutHook(tool) }
        if isDone.load(ordering: .relaxed) { return }
        throw CommandError(
            "interrupted; the run will resume the next time `evenkeel maintain` starts",
            code: .interrupted
        )
    }

    private func checkOnce(with tool: ScheduledMaintenanceSubprocessRunner) async throws {
        try await DeadMachineMonitor(clusterOptions, tool.program, tool.context).check(once: true)
        var maintenance = MaintenanceScheduler(tool, time: SystemWallClock())
        let start = SystemWallClock().now
        _ = try await maintenance.reconcile()
        await sendHeartbeat(through: tool)
        if let opening = maintenance.nextOpening { log(nextOpening: opening, through: tool) }
        if let unfinished = maintenance.unfinishedWork(since: start) { throw unfinished }
    }

    private func log(nextOpening opening: Instant, through tool: ScheduledMaintenanceSubprocessRunner) {
        let clock = ZonedTimeFormatter.system(from: opening)
        tool.log("the next window opens at \(clock.shortTime(opening, now: SystemWallClock().now)) (\(clock.name))")
    }

    private func maintain(with tool: ScheduledMaintenanceSubprocessRunner) async throws {
        var maintenance = MaintenanceScheduler(tool, time: SystemWallClock())
        var loggedOpening: Instant?
        while true {
            let next = try await maintenance.reconcile()
            if let opening = maintenance.nextOpening, opening != loggedOpening {
                loggedOpening = opening
                log(nextOpening: opening, through: tool)
            }
            // Check for a pause request every second. The request must be saved in the cluster quickly. Otherwise it is
            // lost when Evenkeel's pod is deleted.
            let end =
                MonotonicWallClock().now + min(next.since(SystemWallClock().now), MaintenanceScheduler.pollInterval)
            let known = tool.pauseRequest
            while MonotonicWallClock().now < end, tool.pauseRequest == known {
                try await MonotonicWallClock().sleep(until: min(end, MonotonicWallClock().now + .seconds(1)))
            }
        }
    }

    private func sendHeartbeats(
        through tool: ScheduledMaintenanceSubprocessRunner,
        _ health: MaintenanceMetricsEndpoint
    ) async throws {
        while true {
            if health.isAlive { await sendHeartbeat(through: tool) }
            try await MonotonicWallClock().sleep(until: MonotonicWallClock().now + Self.heartbeatInterval)
        }
    }

    private func sendHeartbeat(through tool: ScheduledMaintenanceSubprocessRunner) async {
        await tool.sendHeartbeat(of: "evenkeel maintain", at: SystemWallClock().now)
    }
}
