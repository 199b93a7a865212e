import ArgumentParser
import Availability
import BackendAPI
import ClusterModel
import Config
import Monitoring
import NodeAccess
import Operations
import Storage
import Support

struct WatchCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "watch",
        abstract: "Records the health of workloads, PodDisruptionBudgets and nodes between runs, until it is stopped.",
        discussion: """
            It writes to observations.sqlite, beside the record of runs, for `evenkeel report`, and changes nothing in \
            the cluster. Time without data, because the API server is unreachable or the process was killed, is \
            recorded as a gap and counts neither as up nor as down. Run it as a service; Ctrl-C or SIGTERM ends it.

            The probes of the settings file (`probes:`) check workloads as their users would, each at its own \
            interval. Their response times are recorded.

              evenkeel watch --config evenkeel.yaml
              evenkeel watch --metrics-listen 127.0.0.1:9464
              evenkeel watch --state-dir /var/lib/evenkeel/shop --retention 730d --quiet

            Exit codes: 0 ended by a signal, 1 failed, 64 wrong usage.
            """
    )

    @OptionGroup(title: "Cluster") var clusterOptions: ClusterOptions

    @Option(
        name: .customLong("state-dir"),
        help: ArgumentHelp("The folder to record in; by default that of the cluster's runs.", valueName: "folder"),
        completion: .directory
    )
    var state: String?

    @Option(
        name: .customLong("retention"),
        help: ArgumentHelp("How far back observations are kept: 400d or 12h.", valueName: "time")
    )
    var keep = "400d"

    @Option(
        name: .customLong("metrics-listen"),
        help:
            "Serve OpenMetrics for the last 30 days at /metrics, on a local PORT or on HOST:PORT. There is no authentication."
    )
    var metrics: String?

    @Flag(help: "Print only errors.")
    var quiet = false

    func run() async throws {
        try await CommandErrorHandler.reporting {
            let retention = try ReportPeriodOptions.parseDuration(keep)
            let server = try metrics.map(PrometheusMetricsEndpoint.init)
            let settings = try clusterOptions.settings()
            try await clusterOptions.withBackend(settings) { backend in
                let cluster = await ClusterIdentity(of: backend, settings)
                let journal = try StateFolder.journalPath(state: state, cluster: cluster)
                let page = CachedAvailabilityMetrics(
                    journal: journal,
                    cluster: cluster.name,
                    config: clusterOptions.config,
                    time: MonotonicWallClock()
                )
                let path = HealthObservationDatabase.path(beside: journal)
                let probes = try await probes(settings, backend, path)
                let file = try HealthObservationDatabase.open(path: path)
                try await file.save(clusterOptions.orchestrator(settings))
                if let promises = settings.reportSettingsYAML {
                    try await file.save(objectives: promises, at: MonotonicWallClock().now)
                }
                try file.close()
                try await watch(backend, path, retention, server, page, probes, cluster.identity)
            }
        }
    }

    /// Creates the availability probes from the settings. Some probes are tunneled through a node, so the cluster is
    /// read to find those nodes.
    private func probes(
        _ settings: Settings,
        _ backend: any ClusterBackend,
        _ path: String
    ) async throws -> AvailabilityProbeMonitor {
        let needsCluster = settings.probes.contains(where: \.isSentByEvenkeel)
        let cluster = needsCluster ? try await backend.snapshot() : Cluster(nodes: [])
        return try await AvailabilityProbeMonitor.open(
            settings,
            try SSHAccessResolver(settings, clusterOptions),
            in: cluster,
            on: backend,
            path: path
        ) {
            Console.printNote($0)
        }
    }

    private func watch(
        _ backend: any ClusterBackend,
        _ path: String,
        _ retention: Duration,
        _ server: PrometheusMetricsEndpoint?,
        _ page: CachedAvailabilityMetrics,
        _ probes: AvailabilityProbeMonitor,
        _ identity: String?
    ) async throws {
        let file = try HealthObservationDatabase.open(path: path)
        try StateFolder.claim(path, for: identity)
        let lock = try HealthDatabaseLock(observations: path)
        let isQuiet = quiet
        let causes = OutageCauseRecorder(path: path, heartbeats: backend.nodeHeartbeats) { Console.printNote($0) }
        let watcher = HealthWatcher(
            control: backend,
            checkLiveness: { try await backend.confirmLiveState() },
            clockShift: { MonotonicWallClock.systemTimeAdjustment },
            log: file,
            time: MonotonicWallClock(),
            retention: retention,
            causes: causes
        ) { update in
            if !isQuiet { Console.printNote("evenkeel: \(Self.logLine(update, path))") }
        }
        if !quiet, probes.count > 0 {
            Console.printNote("evenkeel: \(probes.count.counted("probe")) running, recorded in \(path)")
        }
        var work: [@Sendable () async throws -> Void] = [{ try await watcher.run() }]
        if let server { work.append { try await server.run { try await page.text(of: await watcher.liveState) } } }
        work.append { try await probes.run() }
        try await causes.during { try await untilSignalled(work) }
        try await watcher.finish()
        try await probes.finish()
        try file.close()
        _ = consume lock
    }

    static func logLine(_ update: HealthWatcherEvent, _ path: String) -> String {
        switch update {
        case .watching(let workloads, let nodes):
            "watching \(workloads.counted("workload")) and \(nodes.counted("node")), into \(path)"
        case .watchLost(let reason): "cannot watch the cluster, and retries: \(reason)"
        case .timeJumped(let time): "the clock jumped by \(DurationFormatter.text(time)): that time is a gap"
        case .clockChanged(let shift):
            "this machine's clock was set \(shift < .zero ? "back" : "forward") by "
                + "\(DurationFormatter.text(shift < .zero ? .zero - shift : shift)): from now on the new time is recorded"
        case .alreadyRecorded(let time):
            "\(path) already holds records from \(time.start) to \(time.end), as the clock was ahead earlier: they stay, and "
                + "nothing new is recorded for that time"
        }
    }
}

/// A file lock, so that only one `evenkeel watch` writes to the health database. The kernel releases it when the
/// process ends.
private struct HealthDatabaseLock: ~Copyable {
    private let lock: RunLock

    init(observations path: String) throws {
        do {
            lock = try RunLock(journal: path)
        } catch {
            DebugLog.dropped(error)
            throw CommandError(
                "\(path): another `evenkeel watch` records into it: stop that one, or name another --state-dir"
            )
        }
    }
}
