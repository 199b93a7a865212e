import ArgumentParser
import ClusterModel
import Config
import Operations
import RemoteAgent
import Support

extension WorkOrderMakeCommand {
    /// The last report of each site, if `--reports` names the folder of all sites. Otherwise it is empty.
    func reportsOfAllSites(at now: Instant) async throws -> [RemoteSiteReport] {
        guard let site, try await RemoteSiteReportFolder(ofSiteIn: site, signers: nil, now: now).reports.isEmpty else {
            return []
        }
        let found = try await RemoteSiteReportFolder(ofSitesIn: site, signers: signers, now: now)
        try found.requireSignatures()
        return found.latestOfEachSite(now: now)
    }

    /// Addresses the order to the sites of its stages, or without stages to all sites.
    ///
    /// - Returns: the reports of those sites.
    func address(
        _ order: inout WorkOrder,
        toSitesOf reports: [RemoteSiteReport],
        at now: Instant
    ) throws -> [RemoteSiteReport] {
        guard clusterID == nil, serial == nil, action != .note, program == nil || action == .renew else {
            throw CommandError(
                "--cluster-id, --serial, --action note and a run with --program are for one site: name its folder with --reports",
                code: .usage
            )
        }
        var stages = [reports]
        if action == .run {
            let file = try inputFile("upgrade.yaml")
            let settings = try Self.stagedSettings(in: file)
            stages = try settings.stages.map { try $0.map { try Self.report(of: $0, among: reports, namedIn: file) } }
            let work = try StagedWork(settings, file: file)
            (order.staged, order.files) = (work, try attachments(work.uploads { Console.printNote("warning: \($0)") }))
            if valid == nil {
                order.notAfter = order.notAfter + (Self.defaultValidity + settings.wait) * (stages.count - 1)
            }
        }
        let recipients = stages.enumerated().flatMap { index, sites in
            sites.map { OrderRecipient(after: $0, stage: index + 1) }
        }
        order.address(to: recipients, at: now)
        let others = reports.map(\.site).filter { name in !recipients.contains { $0.name == name } }
        if !others.isEmpty { Console.printNote("evenkeel: in no stage: \(others.joined(separator: ", "))") }
        return stages.flatMap(\.self)
    }

    private static func stagedSettings(in file: String) throws -> StagedOrderSettings {
        let text = try text(of: file)
        if text.contains("\"waves\"") {
            throw CommandError("\(file): a plan is for one site: name the folder of that site with --reports")
        }
        return try StagedOrderSettings.load(file: file, text: text)
    }

    private static func report(
        of site: String,
        among reports: [RemoteSiteReport],
        namedIn file: String
    ) throws -> RemoteSiteReport {
        if let report = reports.first(where: { $0.site == site }) { return report }
        let fix = SpellingSuggestion.nearest(to: site, in: reports.map(\.site)).map { "did you mean \($0)?" }
        throw CommandError("\(file): \(site) has sent no report: \(fix ?? "wait for its first one")")
    }
}
