package import BackendAPI
import ClusterModel

/// Builds the health report of a swarm.
extension SwarmCluster: ClusterHealthSource {
    package var health: (any ClusterHealthSource)? { self }

    package func healthReport() async throws -> HealthReport {
        let state = try await state()
        let isRunActive = try await lock().map { !$0.isExpired } ?? false
        let cluster = SwarmSnapshotBuilder(state).cluster()
        var report = HealthReport(of: cluster)
        // Leave individual tasks out of the health report. The report has one line for each service instead, which
        // covers all its tasks.
        report.pods = []
        report.problems = SwarmHealthChecks(state, nodes: cluster.nodes, isRunActive: isRunActive).problems
        return report
    }
}
