import Foundation
import Reporting

/// Takes what is safe from the pages that an agent of release 1.1 has rendered.
enum RenderedPageReader {
    /// The JSON that a page with an appendix has at its end.
    static func figures(in page: String) -> Data? {
        part(of: page, from: "<script type=\"application/json\" id=\"report\">", to: "</script>")
    }

    /// Puts the content of an evidence page into a new page. Nil if it has any tag that such a page does not need.
    static func evidencePage(_ page: String, of report: AvailabilityReport, in language: ReportLanguage) -> String? {
        guard let content = part(of: page, from: "<main id=\"content\">", to: "</main>") else { return nil }
        let tags = content.split(separator: UInt8(ascii: "<"), omittingEmptySubsequences: false).dropFirst().map {
            rest in
            rest.firstIndex(of: UInt8(ascii: ">")).map { String(decoding: rest[..<$0], as: UTF8.self) } ?? ""
        }
        let plainTag =
            #/\/?(?:div|span|p|ul|li|section|h2|h3|table|caption|thead|tbody|tr|th|td|dl|dt|dd|time|data|wbr)(?: (?:class|id|scope|role|tabindex|translate|datetime|value|aria-label|aria-labelledby|data-label|data-path)="[^"]*")*/#
            .matchingSemantics(.unicodeScalar)
        guard Set(tags).allSatisfy({ $0.wholeMatch(of: plainTag) != nil }) else { return nil }
        let formatter = HTMLPageFormatter(language)
        let title = formatter.localize("Evidence of maintenance")
        return formatter.document(
            title: "\(title) · \(report.cluster)",
            heading: "\(title)",
            header:
                "<p class=\"soft\">\(formatter.untranslated("\(report.customer ?? report.cluster), \(report.period.name) (\(report.period.timeZone))"))</p>",
            main: HTMLMarkup(raw: String(decoding: content, as: UTF8.self)),
            footer: formatter.localize(
                "Made by … from its own records.",
                formatter.untranslated("Evenkeel \(report.madeBy ?? "")")
            )
        )
    }

    private static func part(of page: String, from start: String, to end: String) -> Data? {
        let bytes = Data(page.utf8)
        guard let first = bytes.range(of: Data(start.utf8)),
            let last = bytes.range(of: Data(end.utf8), in: first.upperBound..<bytes.endIndex)
        else { return nil }
        return Data(bytes[first.upperBound..<last.lowerBound])
    }
}
