import Availability
import BackendAPI
import Config
import Monitoring
import Operations
import Storage
import Support

/// The services that run in the background during a run: probes, the metrics endpoint and the web page. Their failures
/// do not affect the run.
struct RunMonitoringServices {
    let causes: OutageCauseRecorder
    private let probes: AvailabilityProbeMonitor
    private let listener: ReadOnlyHTTPServer.Listener?
    private let page: CachedAvailabilityMetrics
    private let board: DashboardServer?

    /// Sets up the background services for a run.
    ///
    /// - Parameter run: the ID of the run.
    /// - Throws: if the settings or the listen address are wrong. No service has started in that case.
    init(_ launch: RunLauncher, run: String, at context: RunBackendAndJournal) async throws {
        let (settings, cluster, journal) = (launch.request.settings, context.cluster, context.journal.file)
        let path = HealthObservationDatabase.path(beside: journal)
        let server = try launch.metricsAddress.map(PrometheusMetricsEndpoint.init)
        probes = try await AvailabilityProbeMonitor.open(
            settings,
            launch.request.access,
            in: cluster,
            on: context.backend,
            path: path
        ) {
            Console.printNote($0)
        }
        causes = OutageCauseRecorder(path: path, heartbeats: context.backend.nodeHeartbeats) { Console.printNote($0) }
        page = CachedAvailabilityMetrics(
            journal: journal,
            cluster: context.clusterName,
            config: launch.request.settingsPath,
            time: MonotonicWallClock()
        )
        if let objectives = settings.reportSettingsYAML {
            let file = try HealthObservationDatabase.open(path: path)
            try await file.save(objectives: objectives, at: MonotonicWallClock().now)
            try await file.record(labels: cluster.labelsOfWorkloads)
            try file.close()
        }
        // Open the metrics socket last, so that invalid settings do not leave an open socket behind.
        listener = try await server?.listen()
        board = launch.showsWebPage ? try await Self.board(run, journal, launch.request.stateFolder) : nil
    }

    /// Prints the link of the run's page. Returns nil if a background process has served the page since a halt.
    private static func board(_ run: String, _ journal: String, _ state: String?) async throws -> DashboardServer? {
        let earlier = DashboardLink.read(of: run, beside: journal)
        if let earlier, earlier.isServedInBackground(beside: journal) {
            Console.printWrappedNote("evenkeel: dashboard available at \(earlier.url)")
            return nil
        }
        let reader = try DashboardJournalReader(
            journal,
            run: run,
            location: JournalLocation(stateFolder: state),
            time: MonotonicWallClock()
        )
        let secret = earlier?.secret ?? DashboardServer.newSecret()
        let board = try await DashboardServer.open(reader, at: nil, secret: secret)
        DashboardLink(run: run, port: board.port, secret: secret).save(beside: journal)
        Console.printWrappedNote("evenkeel: dashboard available at \(board.link)")
        return board
    }

    func during<Value: Sendable>(_ body: () async throws -> Value) async throws -> Value {
        try await probes.during {
            let outcome = await withTaskGroup(of: Void.self) { group in
                for (name, serve) in services {
                    group.addTask {
                        do { try await serve() } catch {
                            if !Task.isCancelled { Console.printNote("evenkeel: \(name) has stopped: \(error)") }
                        }
                    }
                }
                defer { group.cancelAll() }
                let outcome: Result<Value, any Error>
                do { outcome = .success(try await causes.during(body)) } catch { outcome = .failure(error) }
                await board?.routes.end()
                return outcome
            }
            return try outcome.get()
        }
    }

    private var services: [(name: String, serve: @Sendable () async throws -> Void)] {
        var services: [(String, @Sendable () async throws -> Void)] = []
        if let listener {
            services.append(
                (
                    "/metrics",
                    { [page] in try await PrometheusMetricsEndpoint.serve(listener) { try await page.text() } }
                )
            )
        }
        if let board { services.append(("the dashboard", { try await board.run() })) }
        return services
    }
}
