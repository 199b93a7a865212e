import ClusterModel
import Orders

/// Digests of the agent's last report. They decide whether the next report is skipped, overwrites the last one, or gets
/// a new file.
struct LastAgentReportHashes: Codable {
    /// The digest of the report's important fields, such as the run's ID. A report with a different digest goes into a
    /// new file. So the old values are not overwritten.
    var historyDigest: String
    /// The digest of the report's content. It leaves out the fields that change in every report: the number, the time
    /// and the availability figures.
    var contentDigest: String
    var at: Instant

    init(_ report: RemoteSiteReport) throws {
        var report = report
        at = report.at
        (report.number, report.at, report.availability) = (0, Instant(milliseconds: 0), nil)
        report.facts?.objectives = []
        report.stagedOrders = report.stagedOrders?.map { progress in
            var progress = progress
            (progress.deskTime, progress.healthySeconds) = (nil, progress.healthySeconds.map { _ in 0 })
            progress.lastSignal = nil
            return progress
        }
        contentDigest = try SignedDocument(report).digest
        let parts: [[String]?] = [
            [report.site, report.identity, "\(report.serial)", report.run?.run ?? ""],
            report.failures.flatMap { [$0.order, $0.reason.description] }, report.findings,
            report.notes?.map(\.description),
        ]
        historyDigest = try SignedDocument(parts + (report.stagedOrders ?? []).map { [$0.order, "\($0.stateText)"] })
            .digest
    }

    private enum CodingKeys: String, CodingKey {
        case historyDigest = "lasting"
        case contentDigest = "news"
        case at
    }
}
