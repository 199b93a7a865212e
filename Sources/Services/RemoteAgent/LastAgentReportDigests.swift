import ClusterModel

/// Digests of the agent's last report. The agent compares them with the digests of its next report, to find out what
/// has changed. Depending on the change, the agent skips the next report, overwrites the last report, or writes a new
/// file.
struct LastAgentReportDigests: Codable {
    /// The digest of the report fields that a later report must not overwrite. These fields are the run's ID, one-time
    /// messages, and the serial number of the last order (signed instruction). If this digest changes, the next report
    /// is written to a new file.
    var historyDigest: String
    /// The digest of the report's content. It leaves out the fields that change in every report: the number, the time
    /// and the availability figures.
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
