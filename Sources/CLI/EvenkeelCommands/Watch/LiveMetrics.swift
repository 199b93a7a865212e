import Availability
import ClusterModel
import Execution
import Monitoring
import Operations
import Reporting
import Rollout
import Support

/// The metrics about the present, on which the alerts rest. No text of this type has the end marker of OpenMetrics.
struct LiveMetrics: Sendable {
    private let cluster: String
    private let lastRun: CachedText

    /// - Parameter journal: returns the journal's path.
    init(cluster: String, time: any WallClock, journal: @escaping @Sendable () throws -> String) {
        self.cluster = cluster
        lastRun = CachedText(time: time) { _ in
            guard let run = try await RunHistory.last(in: try journal()) else { return "" }
            return Self.families(of: run.timeline, cluster: cluster)
        }
    }

    /// - Parameter watch: nil unless this process is `evenkeel watch`.
    func families(of watch: LiveClusterState?) async throws -> String {
        let run = try await lastRun.text()
        guard let watch else { return run }
        var text = OpenMetricsWriter()
        heartbeat(of: "watch", at: watch.recordedUntil, &text)
        text.gauge(
            "evenkeel_workloads_down",
            unit: nil,
            "Number of workloads that currently have no healthy pod or are failing a probe."
        ) {
            watch.downCount.map { [([("cluster", cluster)], Double($0))] } ?? []
        }
        text.gauge(
            "evenkeel_node_cordoned_timestamp_seconds",
            unit: "seconds",
            "Unix time at which Evenkeel cordoned this node."
        ) {
            Self.timestamps(watch.cordonedByEvenkeelSince, cluster: cluster)
        }
        return text.families + run
    }

    /// Returns the metrics for `evenkeel maintain`. Its own metrics do not depend on a journal that can be read.
    func families(lastCheck: Instant?) async -> String {
        var text = OpenMetricsWriter()
        heartbeat(of: "maintain", at: lastCheck, &text)
        let run: String? = await tryOrLog { try await lastRun.text() }
        return text.families + (run ?? "")
    }

    private func heartbeat(of command: String, at instant: Instant?, _ text: inout OpenMetricsWriter) {
        text.gauge(
            "evenkeel_heartbeat_timestamp_seconds",
            unit: "seconds",
            "Unix time of the last activity of this Evenkeel process."
        ) {
            instant.map { [([("cluster", cluster), ("command", command)], Self.seconds($0))] } ?? []
        }
    }

    private static func families(of timeline: RunTimeline, cluster: String) -> String {
        let run = UnattendedRunSummary(timeline)
        var text = OpenMetricsWriter()
        let labels = [("cluster", cluster), ("run", run.id)]
        text.gauge("evenkeel_last_run_active", unit: nil, "1 while the latest run is being executed, otherwise 0.") {
            [(labels, run.state.isActive ? 1 : 0)]
        }
        text.gauge(
            "evenkeel_last_run_needs_person",
            unit: nil,
            "1 if the latest run failed or crashed and needs attention, otherwise 0."
        ) {
            [(labels, run.stopCause == .failure || run.stopCause == .crash ? 1 : 0)]
        }
        var cordonedAt: [String: Instant] = [:]
        for node in timeline.nodes { cordonedAt[node.name] = node.outOfServicePeriods.last?.interval.start }
        let cordoned = run.isOver ? [] : Set(run.cordonedNodes)
        text.gauge(
            "evenkeel_last_run_node_cordoned_timestamp_seconds",
            unit: "seconds",
            "Unix time at which the latest run cordoned this node. Reported only while that run is unfinished."
        ) {
            timestamps(cordonedAt.filter { cordoned.contains($0.key) }, cluster: cluster)
        }
        return text.families
    }

    private static func timestamps(_ nodes: [String: Instant], cluster: String) -> [OpenMetricsWriter.Value] {
        nodes.sorted { $0.key < $1.key }.map { ([("cluster", cluster), ("node", $0.key)], seconds($0.value)) }
    }

    private static func seconds(_ instant: Instant) -> Double { Double(instant.milliseconds / 1000) }
}
