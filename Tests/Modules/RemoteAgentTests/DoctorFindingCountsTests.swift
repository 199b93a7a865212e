import Testing

@testable import RemoteAgent

/// Tests the summary of cluster health in a site's report.
struct DoctorFindingCountsTests {
    @Test func `findings are counted per check, without object names`() {
        let text = """
            {"kind": "Diagnosis", "findings": [
            {"check": "missing-pods", "severity": "broken", "subject": "shop/db", "message": "0 of 1", "fix": "start db"},
            {"check": "unhealthy-pod", "severity": "warning", "subject": "shop/api-1", "message": "m", "fix": "f"},
            {"check": "unhealthy-pod", "severity": "warning", "subject": "shop/api-2", "message": "m", "fix": "f"}]}
            """
        #expect(DoctorReportSummary(text).lines == ["1 broken: missing-pods", "2 warnings: unhealthy-pod"])
    }

    @Test func `a healthy cluster has no findings, and a failed check has one`() {
        #expect(DoctorReportSummary(#"{"findings": []}"#).lines.isEmpty)
        #expect(DoctorReportSummary("").lines.count == 1)
    }
}
