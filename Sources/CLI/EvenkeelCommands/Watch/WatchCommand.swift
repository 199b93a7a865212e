import ArgumentParser
import Availability
import BackendAPI
import ClusterModel
import Config
import Monitoring
import Operations
import Storage
import Support

struct WatchCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "watch",
        abstract: "Record the health of workloads, PodDisruptionBudgets and nodes between runs, until stopped.",
        discussion: """
            Makes no changes to the cluster. Observations are written to observations.sqlite, next to the run records, \
            and are used by `evenkeel report`. Periods without data (the API server was unreachable or the process was \
            killed) are recorded as gaps and count as neither uptime nor downtime. Run this command as a service; stop \
            it with Ctrl-C or SIGTERM.

            Probes in the config file (`probes:`) check workloads as their users would, each at its own interval. \
            Their response times are recorded.

              evenkeel watch --config evenkeel.yaml
              evenkeel watch --metrics-listen 127.0.0.1:9464
              evenkeel watch --state-dir /var/lib/evenkeel/shop --retention 730d --quiet

            Exit codes: 0 stopped by a signal, 1 failed, 64 usage error.
            """
    )

    @OptionGroup(title: "Cluster") var clusterOptions: ClusterOptions

    @Option(
        name: .customLong("state-dir"),
        help: ArgumentHelp(
            "The state directory to record to. Defaults to the directory that holds this cluster's run records.",
            valueName: "dir"
        ),
        completion: .directory
    )
    var state: String?

    @Option(
        name: .customLong("retention"),
        help: ArgumentHelp(
            "Delete observations older than this, for example 400d. By default, all are kept.",
            valueName: "time"
        )
    )
    var retention: String?

    @Option(
        name: .customLong("metrics-listen"),
        help: """
            Serve OpenMetrics for the last 30 days at /metrics, on a local PORT or HOST:PORT. The endpoint is \
            unauthenticated.
            """
    )
    var metrics: String?

    @Flag(help: "Print only errors.")
    var quiet = false

    func run() async throws {
        try await CommandErrorHandler.reporting {
            let retention = try self.retention.map { try ReportPeriodOptions.parseDuration($0, of: "--retention") }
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
                let recording = HealthRecording(
                    clusterOptions: clusterOptions,
                    settings: settings,
                    journal: journal,
                    retention: retention,
                    isQuiet: quiet
                )
                try await recording.run(on: backend, identity: cluster.identity) { live, recorders in
                    var work = recorders
                    if let server {
                        work.append { try await server.run { try await page.text(of: await live()) } }
                    }
                    try await untilSignalled(work)
                }
            }
        }
    }

    static func logLine(_ update: HealthWatcherEvent, _ path: String) -> String {
        switch update {
        case .watching(let workloads, let nodes):
            "watching \(workloads.counted("workload")) and \(nodes.counted("node")), recording to \(path)"
        case .watchLost(let reason): "reconnecting to the cluster after a watch error: \(reason)"
        case .timeJumped(let time):
            "the clock jumped by \(DurationFormatter.text(time)); that period is recorded as a gap"
        case .clockChanged(let shift):
            "this host's clock was set \(shift < .zero ? "back" : "forward") by "
                + "\(DurationFormatter.text(shift < .zero ? .zero - shift : shift)): records now use the new time"
        case .alreadyRecorded(let time):
            "\(path) already has records from \(time.start) to \(time.end), written while the clock was ahead; they "
                + "are kept, and that period is not recorded again"
        }
    }
}
