import ClusterModel

/// Digests of the agent's last report. The agent compares them with the digests of its next report. The comparison
/// decides whether the next report is skipped, overwrites the last report's file, or gets a new file.
struct LastAgentReportDigests: Codable {
    /// The digest of the report's parts that must not get lost: the serial number of the last order (signed
    /// instruction), the run's ID, and one-time messages. If this digest changes, the next report gets a new file
    /// instead of overwriting the last one.
    var historyDigest: String
    /// The digest of the whole report, except its number, its time and the availability figures, which always change.
    var contentDigest: String
    var at: Instant

    init(_ report: RemoteSiteReport) throws {
        var report = report
        at = report.at
        (report.number, report.at, report.availability) = (0, Instant(milliseconds: 0), nil)
        contentDigest = try SignedDocument(report).digest
        let parts: [[String]?] = [
            [report.site, report.identity, "\(report.serial)", report.run?.run ?? ""],
            report.failures.flatMap { [$0.order, $0.reason] }, report.findings, report.notes,
        ]
        historyDigest = try SignedDocument(parts).digest
    }

    private enum CodingKeys: String, CodingKey {
        case historyDigest = "lasting"
        case contentDigest = "news"
        case at
    }
}
