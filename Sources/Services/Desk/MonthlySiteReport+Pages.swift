import Availability
import ClusterModel
import Foundation
package import Orders
package import Reporting
import Support

/// Reads the month that a site has sent, and writes its pages.
extension MonthlySiteReport {
    private static let maxBytes = 1 << 30

    /// The contents of the months' files in the folder of one site.
    static func files(in folder: String) -> some Sequence<Data> {
        RemoteSiteReportFolder.paths(in: folder).filter { $0.hasSuffix(fileSuffix) }.lazy.compactMap {
            RemoteSiteReportFolder.contents(of: $0, limit: maxBytes)
        }
    }

    package init(of site: String, month: String, in folder: String, keys: SiteKeys) async throws {
        let path = "\(try RemoteSiteReportFolder.subfolder(of: site, in: folder))/\(Self.fileName(of: month))"
        guard let data = RemoteSiteReportFolder.contents(of: path, limit: Self.maxBytes) else {
            throw UserError(
                """
                no report received for \(month); a site sends a monthly report only if `orders.sendReports` is true \
                and there is data for that month
                """
            )
        }
        let text = try SignedDocument(fileContents: data)
        guard try await keys.believesMonth(data, of: site) else {
            throw UserError(await keys.refusal(of: text, at: path, site: site))
        }
        do { self = try StoredSiteReports.month(in: text) } catch {
            DebugLog.dropped(error)
            throw UserError("\(path) is truncated or is not an Evenkeel report; fetch the file again")
        }
        guard self.site == site, self.month == month else {
            throw UserError(
                """
                \(path) contains the report for a different site or month (\(self.site), \(self.month)): fetch the \
                correct file
                """
            )
        }
    }

    /// Writes the files into the site's subfolder, and returns the path of the customer's report.
    package func write(to folder: String, language: ReportLanguage) throws -> String {
        var report = figures
        report.evidence = nil
        let stem = "\(try RemoteSiteReportFolder.subfolder(of: site, in: folder))/\(month)"
        let files = [
            ".html": Document(report, language: language, hasAppendix: false).html,
            "-with-appendix.html": Document(report, language: language).html,
            "-evidence.html": try evidencePage(in: language),
            "-evidence.csv": renderedEvidence.map { CSVText.rewriting($0.table) }
                ?? CSVReportTable.evidence.render(figures),
        ]
        for (suffix, text) in files { try AtomicFile.write(Data(text.utf8), to: stem + suffix) }
        return stem + ".html"
    }

    private func evidencePage(in language: ReportLanguage) throws -> String {
        guard let renderedEvidence else { return Document(figures, language: language).html }
        guard let sent = renderedEvidence.pages[language.rawValue],
            let page = RenderedPageReader.evidencePage(sent, of: figures, in: language)
        else {
            throw UserError(
                """
                the report \(Self.fileName(of: month)) is damaged or was modified after Evenkeel generated it; get a \
                new copy from the site
                """
            )
        }
        return page
    }
}
