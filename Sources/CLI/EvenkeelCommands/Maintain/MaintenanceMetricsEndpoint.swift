import ClusterModel
import Execution

/// Serves Prometheus metrics and a liveness endpoint for `evenkeel maintain --metrics-listen`.
struct MaintenanceMetricsEndpoint: Sendable {
    private let files: MaintenanceStateFiles
    private let now: @Sendable () -> Instant

    /// The liveness endpoint fails if `evenkeel maintain` makes no check for this long. The limit is generous, because
    /// one check might wait for many nodes.
    private static let livenessTimeout: Duration = .seconds(3600)

    init(_ files: MaintenanceStateFiles, now: @escaping @Sendable () -> Instant) {
        (self.files, self.now) = (files, now)
    }

    /// True if `evenkeel maintain` has checked for due maintenance recently, or has not made its first check yet.
    var isAlive: Bool { files.lastCheck.map { now().since($0) < Self.livenessTimeout } ?? true }

    /// Serves requests until the task is cancelled.
    func serve(_ listener: ReadOnlyHTTPServer.Listener, _ live: LiveMetrics) async throws {
        try await ReadOnlyHTTPServer.serve(listener) { request in
            guard request.path == "/healthz" else {
                return await PrometheusMetricsEndpoint.respond(to: request) {
                    let present = await live.families(lastCheck: files.lastCheck)
                    return present + (try text())
                }
            }
            return isAlive
                ? .plain("200 OK", "ok\n")
                : .plain("503 Service Unavailable", "no check for due maintenance in the last hour\n")
        }
    }

    /// Renders the metrics in the OpenMetrics format.
    func text() throws -> String {
        let record = try files.readRecord() ?? UnattendedMaintenanceState()
        func label(_ name: String) -> String {
            "maintenance=\"\(name.replacing("\\", with: "\\\\").replacing("\"", with: "\\\"").replacing("\n", with: "\\n"))\""
        }
        func family(_ name: String, _ help: String, _ samples: [(labels: String, value: Int64)]) -> [String] {
            let name = "evenkeel_maintenance_\(name)"
            return ["# TYPE \(name) gauge", "# HELP \(name) \(help)"]
                + samples.map { "\(name)\($0.labels.isEmpty ? "" : "{\($0.labels)}") \($0.value)" }
        }
        let last = record.lastOutcomes
        let results = last.flatMap { outcome in
            MaintenanceWindowOutcome.CompletionStatus.allCases.map {
                ("\(label(outcome.maintenance)),outcome=\"\($0.rawValue)\"", Int64($0 == outcome.result ? 1 : 0))
            }
        }
        let successes = record.lastSuccess.sorted { $0.key < $1.key }
        let left = Dictionary(last.map { ($0.maintenance, $0.nodesLeft) }) { $1 }
            .merging(record.open.filter { !$0.value.nodesLeft.isEmpty }.mapValues(\.nodesLeft.count)) { $1 }
        let families = [
            family(
                "last_look_timestamp_seconds",
                "Unix time of the last check for due maintenance.",
                files.lastCheck.map { [("", $0.milliseconds / 1000)] } ?? []
            ),
            family(
                "last_window",
                """
                Outcome of the last maintenance window. The series with the matching outcome label is 1; the others \
                are 0.
                """,
                results
            ),
            family(
                "last_window_timestamp_seconds",
                "Unix time at which the outcome of the last window was recorded.",
                last.map { (label($0.maintenance), $0.at.milliseconds / 1000) }
            ),
            family(
                "last_success_timestamp_seconds",
                "Unix time at which all selected nodes were last up to date.",
                successes.map { (label($0.key), $0.value.milliseconds / 1000) }
            ),
            family(
                "nodes_waiting",
                "Number of nodes that still need maintenance.",
                left.sorted { $0.key < $1.key }.map { (label($0.key), Int64($0.value)) }
            ),
            family(
                "undelivered_notices",
                "Number of notifications not yet delivered to a hook.",
                [("", Int64(record.notices.count))]
            ),
        ]
        return (families.joined() + ["# EOF", ""]).joined(separator: "\n")
    }
}
