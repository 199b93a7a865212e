import ArgumentParser
import ClusterModel
import Config
import Desk
import Operations
import Orders
import Rollout
import Support

extension WorkOrderMakeCommand {
    /// The last report of each site, if `--reports` names the folder of all sites. Otherwise it is empty.
    func reportsOfAllSites(at now: Instant) async throws -> [RemoteSiteReport] {
        guard let site, !RemoteSiteReportFolder.hasReports(in: site) else { return [] }
        return try await readReports(in: site, isOneSite: false, at: now).latestOfEachSite(now: now)
    }

    /// A report that is not believed refuses every order but a stop, which must still reach the other sites.
    func readReports(in folder: String, isOneSite: Bool, at now: Instant) async throws -> RemoteSiteReportFolder {
        let found = try await desk.reports(in: folder, isOneSite: isOneSite, signers: signers, now: now)
        if !action.isStopOrder { try found.requireSignatures() }
        for problem in found.unsigned.values.sorted()
            + found.damaged.values.sorted().map({ "\($0) is corrupt and was ignored" })
        {
            Console.printNote("evenkeel: warning: \(problem)")
        }
        return found
    }

    /// Names the sites in the order: those of its stages, those of the order that it acts on, or else all that have reported.
    ///
    /// - Parameter isGroup: true if `--reports` names the folder of all sites.
    func address(_ order: inout WorkOrder, toSitesOf reports: [RemoteSiteReport], isGroup: Bool, at now: Instant) throws
    {
        if isGroup, clusterID != nil || serial != nil || action == .note || program != nil && action != .renew {
            throw CommandError(
                "--cluster-id, --serial and --action note apply to a single site, as does --program without --action renew; point --reports at that site's directory",
                code: .usage
            )
        }
        var sites = reports.map(recipient)
        if action == .run, order.plan == nil {
            sites = try addStages(to: &order, reports)
        } else if action.hasTarget, let plan {
            sites = try recipients(ofTarget: plan, among: reports, isGroup: isGroup)
        } else if action.hasTarget, !isGroup || action.needsNodes, let run = reports[0].run {
            if action.needsNodes || !run.state.isOver { sites[0].targetRun = run.run }
        }
        if action.needsNodes { try requireOneSite(sites, among: reports) }
        order.address(to: sites, asGroup: order.staged == nil ? isGroup : sites.count > 1, at: now)
    }

    private func recipient(after report: RemoteSiteReport) -> OrderRecipient {
        let last = max(report.serial, desk.folder.lastSerial(at: report.site, cluster: report.identity))
        return OrderRecipient(name: report.site, cluster: clusterID ?? report.identity, serial: serial ?? last + 1)
    }

    private func addStages(to order: inout WorkOrder, _ reports: [RemoteSiteReport]) throws -> [OrderRecipient] {
        let file = try inputFile("upgrade.yaml")
        let settings = try Self.stagedSettings(in: file)
        var work = try StagedWork(settings, file: file)
        var sites: [OrderRecipient] = []
        for (index, names) in settings.stages.enumerated() {
            for name in names {
                var site = recipient(after: try Self.report(of: name, among: reports, namedIn: file))
                (site.stage, site.waivers) = (index + 1, try settings.waiversBySite[name].map(StagedWork.waiversInUTC))
                sites.append(site)
            }
        }
        work.deskKey = try desk.folder.publicKey()
        (order.staged, order.files) = (work, try attachments(work.uploads { Console.printNote("warning: \($0)") }))
        if valid == nil {
            order.notAfter = order.notAfter + (Self.defaultValidity + settings.wait) * (settings.stages.count - 1)
        }
        let others = reports.map(\.site).filter { name in !sites.contains { $0.name == name } }
        if !others.isEmpty {
            Console.printNote("evenkeel: these sites are not in any stage: \(others.joined(separator: ", "))")
        }
        for clones in Dictionary(grouping: sites, by: \.cluster).values.map({ $0.map(\.name) }).sorted(by: {
            $0[0] < $1[0]
        }) where clones.count > 1 {
            Console.printNote(
                """
                evenkeel: sites \(clones.joined(separator: ", ")) report the same cluster ID; verify that they really \
                are separate clusters
                """
            )
        }
        return sites
    }

    private func recipients(
        ofTarget file: String,
        among reports: [RemoteSiteReport],
        isGroup: Bool
    ) throws -> [OrderRecipient] {
        if try Self.isPlan(file) {
            throw CommandError("--action \(action.rawValue) does not take a plan", code: .usage)
        }
        let target = try WorkOrderFile(file)
        guard target.order.staged != nil, let sites = target.order.sites else {
            throw CommandError(
                """
                \(file) does not define rollout stages, so it cannot be used to select sites. Omit it, and pass the \
                site's directory to --reports
                """
            )
        }
        let chosen = sites.filter { isGroup || $0.name == reports[0].site }
        if chosen.isEmpty {
            throw CommandError(
                """
                \(file) is not addressed to \(reports[0].site), the site given with --reports; specify a site that \
                the order is addressed to
                """
            )
        }
        return chosen.map { site in
            // A stop must also reach a site whose reports are missing.
            let reported = reports.first { $0.site == site.name }?.serial ?? 0
            let last = max(site.serial, reported, desk.folder.lastSerial(at: site.name, cluster: site.cluster))
            var own = OrderRecipient(name: site.name, cluster: site.cluster, serial: serial ?? last + 1)
            own.targetOrder = target.digest(at: site.name)
            return own
        }
    }

    private func requireOneSite(_ sites: [OrderRecipient], among reports: [RemoteSiteReport]) throws {
        guard sites.count == 1, let report = reports.first(where: { $0.site == sites[0].name }) else {
            throw CommandError(
                """
                --action \(action.rawValue) applies to one site at a time; select the site by pointing --reports at \
                the directory that holds only its reports
                """,
                code: .usage
            )
        }
        let known = report.run?.failedNodes?.map(\.name) ?? []
        for node in nodes where !known.isEmpty && !known.contains(node) {
            Console.printNote(
                "evenkeel: warning: site \(report.site) does not list \(node) as failed, only \(known.joined(separator: ", ")); check the node name"
            )
        }
    }

    static func randomBytes() -> [UInt8] { (0..<32).map { _ in UInt8.random(in: .min ... .max) } }

    /// An order has the text of its plan in a string, where the quotes are escaped.
    private static func isPlan(_ file: String) throws -> Bool { try text(of: file).contains("\"waves\"") }

    private static func stagedSettings(in file: String) throws -> StagedOrderSettings {
        if try isPlan(file) {
            throw CommandError(
                "--reports must name a single site's directory, because the plan \(file) applies to only one site"
            )
        }
        return try StagedOrderSettings.load(file: file, text: text(of: file))
    }

    private static func report(
        of site: String,
        among reports: [RemoteSiteReport],
        namedIn file: String
    ) throws -> RemoteSiteReport {
        if let report = reports.first(where: { $0.site == site }) { return report }
        let fix = SpellingSuggestion.nearest(to: site, in: reports.map(\.site)).map { "did you mean \($0)?" }
        throw CommandError(
            """
            \(file) lists site '\(site)', but no report from that site was found; \
            \(fix ?? "wait for the site's first report")
            """
        )
    }
}
