import BackendAPI
import Testing

@testable import Agent
@testable import Operations

/// Tests the summary of cluster health in a site's report.
struct DoctorFindingCountsTests {
    @Test func `findings are counted per check, without object names`() {
        let problems = [
            ("missing-pods", HealthProblem.Severity.broken, "shop/db"), ("unhealthy-pod", .warning, "shop/api-1"),
            ("unhealthy-pod", .warning, "shop/api-2"),
        ].map { ClusterDiagnosis.Problem(check: $0, severity: $1, subject: $2, message: "m", fix: "f") }
        #expect(DoctorReportSummary(problems).lines == ["1 broken: missing-pods", "2 warnings: unhealthy-pod"])
    }

    @Test func `a healthy cluster has no findings, and a failed check has one`() {
        #expect(DoctorReportSummary([]).lines.isEmpty)
        #expect(DoctorReportSummary(nil).lines.count == 1)
    }
}
