import Availability
package import ClusterModel
import Foundation
package import Reporting
import Support

/// The report and the evidence of one month, as they travel from a site to the desk.
///
/// The desk renders the pages itself, from the figures. So no text of a site can become markup or a formula.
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
    /// Nil from release 1.1.
    private var figures: AvailabilityReport?
    /// By language. A desk of release 1.1 needs the pages and the table as the site has rendered them.
    private var pages: [String: Pages] = [:]
    private var evidenceTable: String

    private static let maxBytes = 1 << 30
    private static let fileSuffix = ".report"

    static func fileName(of month: String) -> String { month + fileSuffix }

    /// The contents of the months' files in the folder of one site.
    static func files(in folder: String) -> some Sequence<Data> {
        RemoteSiteReportFolder.paths(in: folder).filter { $0.hasSuffix(fileSuffix) }.lazy.compactMap {
            RemoteSiteReportFolder.contents(of: $0, limit: maxBytes)
        }
    }

    init(_ evidence: AvailabilityReport, of site: String, in period: ReportPeriod, at now: Instant) {
        (self.site, month, at, isComplete) = (site, period.name, now, now >= period.interval.end)
        (figures, evidenceTable) = (evidence, CSVReportTable.evidence.render(evidence))
        for language in ReportLanguage.allCases { pages[language.rawValue] = Self.pages(of: evidence, in: language) }
    }

    private static func pages(of evidence: AvailabilityReport, in language: ReportLanguage) -> Pages {
        var report = evidence
        report.evidence = nil
        return Pages(
            customer: HTMLReportPage.render(report, language: language, hasAppendix: false),
            withAppendix: HTMLReportPage.render(report, language: language, hasAppendix: true),
            evidence: HTMLReportPage.render(evidence, language: language, hasAppendix: true)
        )
    }

    package init(of site: String, month: String, in folder: String, keys: SiteKeys) async throws {
        let path = "\(try RemoteSiteReportFolder.subfolder(of: site, in: folder))/\(Self.fileName(of: month))"
        guard let data = RemoteSiteReportFolder.contents(of: path, limit: Self.maxBytes) else {
            throw UserError(
                "has sent no report of \(month): it needs `orders.sendReports: true`, and data of that month"
            )
        }
        let text = try SignedDocument(fileContents: data)
        guard try await keys.believesMonth(data, of: site) else {
            throw UserError(await keys.refusal(of: text, at: path, site: site))
        }
        do { self = try text.readUntrusted(Self.self) } catch { throw UserError("\(path) \(error): fetch it again") }
        guard self.site == site, self.month == month else {
            throw UserError("\(path) is the report of \(self.site) for \(self.month): fetch the right file")
        }
    }

    /// Writes the files into the site's subfolder, and returns the path of the customer's report.
    package func write(to folder: String, language: ReportLanguage) throws -> String {
        let pages = try figures.map { Self.pages(of: $0, in: language) } ?? pagesOfRelease11(in: language)
        let stem = "\(try RemoteSiteReportFolder.subfolder(of: site, in: folder))/\(month)"
        let files = [
            ".html": pages.customer, "-with-appendix.html": pages.withAppendix, "-evidence.html": pages.evidence,
            "-evidence.csv": figures.map { CSVReportTable.evidence.render($0) } ?? CSVText.rewriting(evidenceTable),
        ]
        for (suffix, text) in files { try AtomicFile.write(Data(text.utf8), to: stem + suffix) }
        return stem + ".html"
    }

    /// Release 1.1 has the figures inside one of its pages, but the evidence only as a page and a table.
    private func pagesOfRelease11(in language: ReportLanguage) throws -> Pages {
        guard let sent = pages[language.rawValue], let json = RenderedPageReader.figures(in: sent.withAppendix),
            let report = tryOrLog({ try SignedDocument(payload: json).readUntrusted(AvailabilityReport.self) }),
            let evidence = RenderedPageReader.evidencePage(sent.evidence, of: report, in: language)
        else { throw UserError("\(Self.fileName(of: month)) has pages that Evenkeel has not written: fetch it again") }
        var pages = Self.pages(of: report, in: language)
        pages.evidence = evidence
        return pages
    }
}
