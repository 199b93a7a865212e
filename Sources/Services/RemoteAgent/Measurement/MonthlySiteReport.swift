import Availability
package import ClusterModel
import Foundation
package import Reporting
import Support

/// The report and the evidence of one month, as they travel from a site to the desk.
///
/// The site renders the pages, so they are the same as there, whatever release the desk has.
package struct MonthlySiteReport: Codable {
    private struct Pages: Codable {
        var customer: String
        var withAppendix: String
        var evidence: String
    }

    private var site: String
    private var month: String
    package private(set) var at: Instant
    /// False if the month had not ended.
    package private(set) var isComplete: Bool
    /// By language.
    private var pages: [String: Pages] = [:]
    private var evidenceTable: String

    static func fileName(of month: String) -> String { "\(month).report" }

    init(_ evidence: AvailabilityReport, of site: String, in period: ReportPeriod, at now: Instant) {
        (self.site, month, at, isComplete) = (site, period.name, now, now >= period.interval.end)
        evidenceTable = CSVReportTable.evidence.render(evidence)
        var report = evidence
        report.evidence = nil
        for language in ReportLanguage.allCases {
            pages[language.rawValue] = Pages(
                customer: HTMLReportPage.render(report, language: language, hasAppendix: false),
                withAppendix: HTMLReportPage.render(report, language: language, hasAppendix: true),
                evidence: HTMLReportPage.render(evidence, language: language, hasAppendix: true)
            )
        }
    }

    /// - Parameter signers: the file with the keys of the sites. With nil, the signature is not checked.
    package init(of site: String, month: String, in folder: String, signers: String?) async throws {
        let path = "\(try RemoteSiteReportFolder.subfolder(of: site, in: folder))/\(Self.fileName(of: month))"
        guard let data = FileManager.default.contents(atPath: path) else {
            throw UserError(
                "has sent no report of \(month): it needs `orders.sendReports: true`, and data of that month"
            )
        }
        let text = try SignedDocument(fileContents: data)
        if let signers, try await !WorkOrderSignatures.signers(of: text, as: .report, allowed: signers).contains(site) {
            throw UserError("\(path) is not signed by this site: set `orders.key` there")
        }
        self = try text.read(Self.self)
        guard self.site == site, self.month == month else {
            throw UserError("\(path) is the report of \(self.site) for \(self.month): fetch the right file")
        }
    }

    /// Writes the files into the site's subfolder, and returns the path of the customer's report.
    package func write(to folder: String, language: ReportLanguage) throws -> String {
        guard let pages = pages[language.rawValue] else { throw UserError("has no pages in \(language.rawValue)") }
        let stem = "\(try RemoteSiteReportFolder.subfolder(of: site, in: folder))/\(month)"
        let files = [
            ".html": pages.customer, "-with-appendix.html": pages.withAppendix, "-evidence.html": pages.evidence,
            "-evidence.csv": evidenceTable,
        ]
        for (suffix, text) in files { try AtomicFile.write(Data(text.utf8), to: stem + suffix) }
        return stem + ".html"
    }
}
