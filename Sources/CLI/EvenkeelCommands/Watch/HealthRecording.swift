import Availability
import BackendAPI
import ClusterModel
import Config
import Monitoring
import NodeAccess
import Operations
import Storage
import Support

/// Records the health of a cluster and its probes, for `evenkeel watch` and for the agent.
struct HealthRecording {
    typealias Work = @Sendable () async throws -> Void

    let clusterOptions: ClusterOptions
    let settings: Settings
    let journal: String
    /// Nil keeps all observations.
    var retention: Duration?
    var isQuiet = false
    var isAgent = false

    private var path: String { HealthObservationDatabase.path(beside: journal) }
    var locks: HealthRecordingLocks { HealthRecordingLocks(stateFolder: StateFolder.folder(of: journal)) }

    /// - Parameter supervise: runs the given work until the recording is to end.
    func run(
        on backend: any ClusterBackend,
        identity: String?,
        supervise: (_ live: @escaping @Sendable () async -> LiveClusterState, [Work]) async throws -> Void
    ) async throws {
        let time = MonotonicWallClock()
        let probes = try await probes(on: backend)
        let file = try HealthObservationDatabase.open(path: path)
        try await file.save(clusterOptions.orchestrator(settings))
        if let objectives = settings.reportSettingsYAML { try await file.save(objectives: objectives, at: time.now) }
        try StateFolder.claim(path, for: identity)
        let lock = try locks.lock(asAgent: isAgent)
        while !isAgent, locks.isHeldByAgent { try await time.sleep(until: time.now + .milliseconds(200)) }
        let causes = OutageCauseRecorder(path: path, heartbeats: backend.nodeHeartbeats) { Console.printNote($0) }
        let watcher = HealthWatcher(
            control: backend,
            checkLiveness: { try await backend.confirmLiveState() },
            clockShift: { MonotonicWallClock.systemTimeAdjustment },
            log: file,
            time: time,
            retention: retention,
            causes: causes
        ) { [isQuiet, path] update in
            if !isQuiet { Console.printNote("evenkeel: \(WatchCommand.logLine(update, path))") }
        }
        if !isQuiet, probes.count > 0 {
            Console.printNote("evenkeel: \(probes.count.counted("probe")) running, recording to \(path)")
        }
        try await causes.during {
            let runs: Work = { [journal] in
                try await RunInCluster.follow(backend, beside: journal, time: time) { Console.printNote($0) }
            }
            let live: @Sendable () async -> LiveClusterState = {
                var state = await watcher.liveState
                state.workloadsWithFailingProbe = await probes.failingWorkloads
                return state
            }
            try await supervise(live, [{ try await watcher.run() }, { try await probes.run() }, runs])
        }
        // The last data is also saved if the agent's task was cancelled.
        try await Task {
            try await watcher.finish()
            try await probes.finish()
        }.value
        try file.close()
        _ = consume lock
    }

    /// Some probes are tunneled through a node, so the cluster is read to find those nodes.
    private func probes(on backend: any ClusterBackend) async throws -> AvailabilityProbeMonitor {
        let needsCluster = settings.probes.contains(where: \.isSentByEvenkeel)
        return try await AvailabilityProbeMonitor.open(
            settings,
            try SSHAccessResolver(settings, clusterOptions, mayPrompt: !isAgent),
            in: needsCluster ? try await backend.snapshot() : Cluster(nodes: []),
            on: backend,
            path: path
        ) {
            Console.printNote($0)
        }
    }
}
