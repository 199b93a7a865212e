package import BackendAPI
package import ClusterModel
package import Config
package import NodeAccess
import Storage
import Support

/// Runs the user's availability probes, and a built-in probe of the control plane. Used during a run, and while
/// Evenkeel watches the cluster.
package struct AvailabilityProbeMonitor: Sendable {
    private let runner: AvailabilityProbeRunner
    private let prober: DefaultWorkloadProber
    private let file: HealthObservationDatabase
    private let note: @Sendable (String) -> Void
    /// The number of configured probes, without the control plane probe.
    package let count: Int

    /// Prepares the probes from the settings, and opens the file for their results.
    ///
    /// - Parameters:
    ///   - access: SSH access to the nodes. Evaluated only if a probe goes through a node.
    ///   - path: the path of the file in which the results are stored.
    ///   - note: prints a warning for the user.
    package static func open(
        _ settings: Settings,
        _ access: @autoclosure () throws -> SSHAccessResolver,
        in cluster: Cluster,
        on backend: any ClusterBackend,
        path: String,
        note: @escaping @Sendable (String) -> Void
    ) async throws -> AvailabilityProbeMonitor {
        let probes = settings.probes.filter(\.isSentByEvenkeel)
        let known = Set(cluster.workloads.keys.map { "\($0.namespace)/\($0.name)" })
        for workload in Set(probes.map(\.workload)).subtracting(known).sorted() {
            note("evenkeel: workload \(workload) is listed under `probes`, but does not currently exist in the cluster")
        }
        let names = Set(probes.compactMap(\.via))
        let prober = DefaultWorkloadProber(
            tunnels: names.isEmpty ? nil : try await openTunnels(through: names, settings, try access(), cluster),
            authorities: settings.caFile,
            api: { try await backend.isReady() },
            note: { note("evenkeel: \($0)") }
        )
        var controlPlaneProbe = AvailabilityProbeSettings.controlPlane
        // Only clusters with etcd or dqlite have a control-plane namespace. For other clusters, record the probe under
        // the cluster's name.
        if ![Cluster.etcd, Cluster.dqlite].contains(cluster.datastore) {
            controlPlaneProbe.workload = "\(backend.clusterName)/control-plane"
        }
        return AvailabilityProbeMonitor(
            probes + [controlPlaneProbe],
            prober,
            try HealthObservationDatabase.open(path: path),
            note
        )
    }

    private init(
        _ probes: [AvailabilityProbeSettings],
        _ prober: DefaultWorkloadProber,
        _ file: HealthObservationDatabase,
        _ note: @escaping @Sendable (String) -> Void
    ) {
        (self.prober, self.file, self.note) = (prober, file, note)
        count = probes.count - 1
        runner = AvailabilityProbeRunner(probes, prober: prober, log: file, time: MonotonicWallClock())
    }

    static func openTunnels(
        through names: Set<String>,
        _ settings: Settings,
        _ access: SSHAccessResolver,
        _ cluster: Cluster
    ) async throws -> AvailabilityProbeSSHTunnels {
        var access = access
        let targets = try access.targets(of: names, in: cluster, for: "probes")
        return AvailabilityProbeSSHTunnels(
            try await access.makeShell(),
            nodes: targets,
            authorities: settings.caFile
        )
    }

    /// Runs the probes until the task is cancelled.
    package func run() async throws { try await runner.run() }

    package var failingWorkloads: Set<String> { get async { await runner.failingWorkloads } }

    /// Writes the remaining results, and closes the connections and the file.
    package func finish() async throws {
        let outcome: Result<Void, any Error>
        do { outcome = .success(try await runner.finish()) } catch { outcome = .failure(error) }
        try await prober.shutdown()
        try file.close()
        try outcome.get()
    }

    /// Runs the probes while `body` runs. A probe error is logged, and does not affect `body`.
    package func during<Value: Sendable>(_ body: () async throws -> Value) async throws -> Value {
        let outcome = await withTaskGroup(of: Void.self) { group in
            group.addTask {
                do { try await run() } catch is CancellationError {} catch {
                    note("evenkeel: the probes have stopped: \(error)")
                }
            }
            defer { group.cancelAll() }
            do { return Result<Value, any Error>.success(try await body()) } catch { return .failure(error) }
        }
        do { try await finish() } catch {
            note("evenkeel: the latest probe results were lost: \(error)")
        }
        return try outcome.get()
    }
}
