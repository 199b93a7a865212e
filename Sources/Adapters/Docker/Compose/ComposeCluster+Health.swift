package import BackendAPI
import ClusterModel

/// Builds the health report of Compose hosts.
extension ComposeCluster: ClusterHealthSource {
    package var health: (any ClusterHealthSource)? { self }

    package func healthReport() async throws -> HealthReport {
        let cluster = try await snapshot()
        var report = HealthReport(of: cluster)
        for case .remark(let message, let fix, isWarning: true) in cluster.notes {
            report.problems.append(HealthProblem("hosts", .warning, "", "\(message)", fix: "\(fix)"))
        }
        return report
    }
}
