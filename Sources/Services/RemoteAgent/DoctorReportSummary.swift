import Foundation
import Support

/// Counts the findings of `evenkeel doctor` for the agent's report. Only counts leave the site, because the messages
/// contain confidential names.
struct DoctorReportSummary {
    /// Lines such as `2 warnings: unhealthy-pod`, the most severe first.
    let lines: [String]

    private struct DecodedDoctorFindings: Decodable { var findings: [CheckAndSeverity] }

    private struct CheckAndSeverity: Decodable, Hashable {
        var check: String
        var severity: String
    }

    init(_ text: String) {
        guard let diagnosis = tryOrLog({ try JSONDecoder().decode(DecodedDoctorFindings.self, from: Data(text.utf8)) })
        else {
            lines = ["the check has failed: run `evenkeel doctor` at the site"]
            return
        }
        var counts: [CheckAndSeverity: Int] = [:]
        for entry in diagnosis.findings { counts[entry, default: 0] += 1 }
        var seen: Set<CheckAndSeverity> = []
        lines = diagnosis.findings.filter { seen.insert($0).inserted }.map { entry in
            let count = counts[entry, default: 0]
            let isPlural = count > 1 && entry.severity != "broken"
            return "\(count) \(entry.severity)\(isPlural ? "s" : ""): \(entry.check)"
        }
    }
}
