import ClusterModel

/// What an agent keeps of its last report, to know whether the next one needs a file of its own.
struct LastAgentReportHashes: Codable {
    /// Of what the desk still needs when later reports are there: the order, the run, and what is told only once.
    var historyDigest: String
    /// Of all but the time and the figures of availability, which always change.
    var contentDigest: String
    var at: Instant

    init(_ report: SiteReport) throws {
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
