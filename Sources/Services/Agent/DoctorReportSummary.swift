import BackendAPI
import Operations

/// Counts the findings of `evenkeel doctor` for the agent's report. Only counts leave the site, because the messages
/// contain confidential names.
struct DoctorReportSummary {
    /// Lines such as `2 warnings: unhealthy-pod`, the most severe first.
    let lines: [String]

    private struct CheckAndSeverity: Hashable {
        var check: String
        var severity: String
    }

    /// - Parameter problems: nil if the check has failed.
    init(_ problems: [ClusterDiagnosis.Problem]?) {
        guard let findings = problems?.map({ CheckAndSeverity(check: $0.check, severity: $0.severity.rawValue) }) else {
            lines = ["the diagnostics could not be completed: run `evenkeel doctor` at the site"]
            return
        }
        var counts: [CheckAndSeverity: Int] = [:]
        for entry in findings { counts[entry, default: 0] += 1 }
        var seen: Set<CheckAndSeverity> = []
        lines = findings.filter { seen.insert($0).inserted }.map { entry in
            let count = counts[entry, default: 0]
            let isPlural = count > 1 && entry.severity != "broken"
            return "\(count) \(entry.severity)\(isPlural ? "s" : ""): \(entry.check)"
        }
    }
}
