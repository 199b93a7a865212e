import ArgumentParser
import Operations
import RemoteAgent
import Reporting
import Support

struct SitesCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "sites",
        abstract: "Shows the status of all sites, from the reports of their agents.",
        discussion: """
              evenkeel sites reports
              evenkeel sites reports --output html > sites.html

            A site needs attention if it has not reported for two hours, if its run waits for a person, if its last \
            window has failed, or if it has refused an order.

            Exit codes: 0 shown, 1 no reports, or with --signers a last report that its site has not signed.
            """
    )

    @Argument(help: "The folder that has one subfolder of reports for each site.")
    var folder: String

    @Option(help: "text, json or html (one file, for a browser).")
    var output: SitesOutputFormat = .text

    @Option(help: "The language of the HTML page: en or ko.")
    var language: ReportLanguage = .en

    @Option(
        help: "Accept only reports that are signed with the key that this file lists for their site.",
        completion: .file()
    )
    var signers: String?

    func run() async throws {
        try await CommandErrorHandler.reporting {
            let now = MonotonicWallClock().now
            let found = try await RemoteSiteReportFolder(ofSitesIn: folder, signers: signers, now: now)
            if found.reports.isEmpty {
                try found.requireSignatures()
                throw CommandError(
                    "\(folder): has no reports: name the folder that `orders.reports` of the sites fills"
                )
            }
            let entries = RemoteSiteStatus.all(found.reports, unsigned: Set(found.unsigned.keys), now: now)
            switch output {
            case .json: Console.printResult(try PrintableJSON.text(of: entries))
            case .html: Console.writeOutput(RemoteSitesHTMLRenderer(entries, now: now, language: language).text)
            case .text:
                let table = RemoteSitesTableRenderer(entries, now: now)
                Console.writeOutput(table.text(width: Console.resultWidth, color: Console.usesColor))
            }
            try found.requireSignatures()
        }
    }
}

/// The output formats of `evenkeel sites`.
enum SitesOutputFormat: String, ExpressibleByArgument, CaseIterable {
    case text, json, html
}
