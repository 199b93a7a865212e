import ArgumentParser
import Availability
import ClusterModel
import Config
import Desk
import Foundation
import Operations
import Orders
import Reporting
import Support

struct SitesCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "sites",
        abstract: "Show the status of all sites, based on their agents' reports.",
        discussion: """
              evenkeel sites reports
              evenkeel sites reports --output html > sites.html
              evenkeel sites reports --month 2026-11 --save november

            A site needs attention if it has stopped reporting, missed an SLO, has no data for an SLO, has a run that \
            needs manual intervention, failed its last maintenance window, or rejected an order.

            This host (the desk) trusts only the first signing key that it sees for each site. If a site confirms that \
            its key has changed, accept the new one:

              evenkeel sites reports --accept-key customer-a

            Exit codes: 0 success; 1 there are no reports, a site's latest report is not signed with its key, or (with \
            --month) a site's report is missing.
            """
    )

    @Argument(help: "The reports directory, with one subdirectory per site.")
    var folder: String

    @Option(help: "Output format: text, json or html (a self-contained page).")
    var output: SitesOutputFormat = .text

    @Option(help: "The language of the HTML pages: en or ko.")
    var language: ReportLanguage = .en

    @Option(
        help: "A file that lists each site's signing key. Reports not signed with the listed key are rejected.",
        completion: .file()
    )
    var signers: String?

    @Option(
        name: .customLong("accept-key"),
        help: ArgumentHelp(
            "Pin the key of this site's latest report, replacing the previous key. Repeatable.",
            valueName: "site"
        )
    )
    var acceptedSites: [String] = []

    @Option(
        help: """
            Instead of showing the status, write each site's SLA report and audit evidence for the given month, for \
            example 2026-11. Requires --save.
            """
    )
    var month: String?

    @Option(
        help: ArgumentHelp("With --month: the directory to write to.", valueName: "dir"),
        completion: .directory
    )
    var save: String?

    /// With `--month`, the command starts itself with this option for each site.
    @Option(help: .hidden)
    var onlySite: String?

    @OptionGroup var desk: DeskOptions

    func validate() throws {
        if signers != nil, !acceptedSites.isEmpty {
            throw ValidationError(
                "--accept-key has no effect with --signers; add the new key to the signers file instead"
            )
        }
        if (month == nil) != (save == nil) { throw ValidationError("--month and --save must be used together") }
        guard let month else { return }
        if output == .json {
            throw ValidationError(
                "--output cannot be used with --month, which always writes HTML and CSV files"
            )
        }
        if ReportPeriod(month: month, zone: .gmt) == nil {
            throw ValidationError("--month '\(month)' is not a valid month (use the form 2026-11)")
        }
    }

    func run() async throws {
        try await CommandErrorHandler.reporting {
            let now = MonotonicWallClock().now
            if let month, let save, let onlySite {
                return try await writeReport(of: onlySite, month: month, to: save, now: now)
            }
            if !acceptedSites.isEmpty { try await acceptKeys(now: now) }
            let found = try await desk.reports(in: folder, signers: signers, now: now)
            for problem in found.unreadableSites { Console.printNote("evenkeel: \(problem)") }
            if found.reports.isEmpty {
                try found.requireSignatures()
                throw CommandError(
                    """
                    \(folder) contains no reports: specify the directory that the sites send their reports to \
                    (`orders.reports`)
                    """
                )
            }
            let entries = found.statuses(now: now)
            if let month, let save { return try await writeReports(of: found.siteNames, month: month, to: save) }
            switch output {
            case .json: Console.printResult(try PrintableJSON.text(of: entries))
            case .html: Console.writeOutput(SitesOverview(entries, now: now).page(in: language).html)
            case .text:
                let table = SitesOverview(entries, now: now).forTerminal
                Console.writeOutput(table.text(width: Console.resultWidth, color: Console.usesColor))
            }
            try found.requireSignatures()
        }
    }

    private func acceptKeys(now: Instant) async throws {
        var keys = try SiteKeys(desk.folder, accepting: Set(acceptedSites))
        let found = try await RemoteSiteReportFolder(ofSitesIn: folder, keys: &keys, now: now)
        if let site = keys.unknownSites.first {
            let fix = SpellingSuggestion.nearest(to: site, in: found.reports.map(\.site) + found.unsigned.keys).map {
                "did you mean \($0)?"
            }
            throw CommandError(
                "--accept-key: site '\(site)' has no report in \(folder); \(fix ?? "fetch the site's reports first")",
                code: .usage
            )
        }
        try keys.save()
        for site in acceptedSites {
            let pinned =
                keys.pinnedKey(of: site).map { "pinned the key \($0)" }
                ?? "no signing key was saved for verifying future reports, because the site's last report is unsigned"
            Console.printNote("evenkeel: \(site): \(pinned)")
        }
    }

    private func writeReports(of sites: [String], month: String, to target: String) async throws {
        let options =
            ["--month=\(month)", "--save=\(target)", "--language=\(language.rawValue)"]
            + (signers.map { ["--signers=\($0)"] } ?? []) + (desk.state.map { ["--state-dir=\($0)"] } ?? [])
        var missing = 0
        for site in sites {
            do {
                let arguments = ["sites", "--only-site=\(site)"] + options + ["--", folder]
                let (output, succeeded) = try await RendererProcess.run(arguments, time: MonotonicWallClock())
                Console.writeOutput(output)
                if !succeeded { missing += 1 }
            } catch {
                try Task.checkCancellation()
                Console.printNote("evenkeel: \(site): \(error)")
                missing += 1
            }
        }
        if missing > 0 {
            throw CommandError("the report is missing or incomplete for \(missing) of \(sites.count) sites")
        }
    }

    private func writeReport(of site: String, month: String, to target: String, now: Instant) async throws {
        let keys = try SiteKeys(desk.folder, signers: signers)
        let report = try await MonthlySiteReport(of: site, month: month, in: folder, keys: keys)
        let path = try report.write(to: target, language: language)
        if report.isComplete { return Console.printResult(path) }
        Console.printResult(
            "\(path) (generated before month end: data ends at \(LocalTimeFormatter(.gmt).text(report.at)) UTC)"
        )
        // A day after its end in UTC, the month has ended everywhere.
        if ReportPeriod(month: month, zone: .gmt).map({ now > $0.interval.end + .seconds(86_400) }) == true {
            throw ExitCode.failure
        }
    }
}

/// The output formats of `evenkeel sites`.
enum SitesOutputFormat: String, ExpressibleByArgument, CaseIterable {
    case text, json, html
}
