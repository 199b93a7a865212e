import Foundation
import TestSupport
import Testing

@testable import Reporting

/// Tests the correctness, safety and accessibility of the HTML page, beyond the golden files.
struct HTMLReportPageTests {
    @Test(arguments: [false, true], ReportLanguage.allCases)
    func `every figure matches the JSON`(isMonth: Bool, language: ReportLanguage) throws {
        let report = isMonth ? MonthFixture.report : PeriodFixture.whole
        let (json, page) = (try TestJSON(of: report), report.page(in: language))
        let figures = page.matches(of: /<data value="([^"]*)" data-path="([^"]*)">/)
        #expect(figures.count > 40)
        for figure in figures {
            #expect(json.at(String(figure.2)) == .number(try #require(Double(figure.1))), "\(figure.2)")
        }
    }

    @Test(arguments: ReportLanguage.allCases)
    func `the page embeds its JSON, escaped so that it cannot close the script element`(language: ReportLanguage) throws
    {
        let page = PeriodFixture.whole.page(in: language)
        let start = try #require(page.firstRange(of: "id=\"report\">")).upperBound
        let end = try #require(page[start...].firstRange(of: "</script>")).lowerBound
        let report = try JSONDecoder().decode(AvailabilityReport.self, from: Data(page[start..<end].utf8))
        #expect(report == PeriodFixture.whole)
        #expect(page.matches(of: /<script/).count == 1)
    }

    @Test(arguments: ReportLanguage.allCases)
    func `the page has no external links or resources`(language: ReportLanguage) {
        let page = PeriodFixture.whole.page(in: language)
        #expect(page.matches(of: /href="([^"]*)"/).map(\.1) == ["#content"])
        for part in ["src=", "url(", "@import", "<link", "<iframe", "<img"] { #expect(!page.contains(part), "\(part)") }
        #expect(page.contains("default-src 'none'"))
    }

    @Test func `names cannot become markup`() {
        var report = PeriodFixture.whole
        report.cluster = "</script><img src=x onerror=alert(1)>\"'&"
        report.workloads[0].workload = "<b>x</b>"
        let page = Document(report, language: .en).html
        #expect(!page.contains("<img") && !page.contains("<b>x"))
        #expect(page.contains("&lt;b&gt;x&lt;/b&gt;"))
        #expect(page.matches(of: /<\/script>/).count == 1)
    }

    @Test(arguments: ReportLanguage.allCases)
    func `headings go down one step at a time, and sections are named by them`(language: ReportLanguage) {
        let page = PeriodFixture.whole.page(in: language)
        let levels = page.matches(of: /<h([1-6])/).compactMap { Int($0.1) }
        #expect(levels.first == 1)
        #expect(levels.count { $0 == 1 } == 1)
        for (above, below) in zip(levels, levels.dropFirst()) { #expect(below <= above + 1) }
        for name in page.matches(of: /aria-labelledby="([^"]*)"/) { #expect(page.contains("id=\"\(name.1)\"")) }
    }

    @Test(arguments: ReportLanguage.allCases)
    func `charts and tables are labeled for screen readers, or hidden from them`(language: ReportLanguage) {
        let page = PeriodFixture.whole.page(in: language)
        for drawing in page.matches(of: /<svg [^>]*>/) {
            let text = String(drawing.0)
            #expect(text.contains("aria-hidden") || text.contains("role=\"img\" aria-label=\""), "\(text)")
        }
        for box in page.matches(of: /<div class="[^"]*scroll"[^>]*>/) { #expect(box.0.contains("tabindex=\"0\"")) }
        for table in page.components(separatedBy: "<table>").dropFirst() {
            #expect(table.hasPrefix("<caption>") && table.contains("scope=\"col\"") && table.contains("scope=\"row\""))
        }
    }

    /// Names, timestamps and chart coordinates are the same in every language.
    @Test func `a Korean page has no English left`() {
        #expect(UntranslatedWordFinder.english(in: PeriodFixture.whole.page(in: .ko), names: ["shop", "web"]).isEmpty)
    }
}

/// Tests the page of a large run, where some tables have too many rows and are cut.
struct LargeReportPageTests {
    private static let page = Document(LargeRunFixture.report, language: .en).html

    @Test func `every node is drawn, in charts that each fit on one sheet`() {
        for service in LargeRunFixture.report.runs[0].maintenances {
            #expect(Self.page.contains("<title>\(service.node): drain"), "\(service.node)")
        }
        let heights = Self.page.matches(of: /viewBox="0 0 1000 (\d+)/).compactMap { Int($0.1) }
        #expect(heights.count > 4)
        #expect(heights.allSatisfy { $0 < 1300 })
    }

    @Test func `every disrupted workload is drawn`() {
        let disrupted = LargeRunFixture.report.workloads.filter { $0.figures.wasAffected && !$0.kind.isEmpty }
        #expect(disrupted.count == 120)
        for workload in disrupted {
            #expect(Self.page.contains(">\(workload.workload)</text>"), "\(workload.workload)")
        }
    }

    @Test func `a truncated table lists the longest times`() throws {
        var report = LargeRunFixture.report
        let last = report.nodes.count - 1
        report.nodes[last].secondsOutOfService = 9999
        #expect(Document(report, language: .en).html.contains("nodes.\(last).secondsOutOfService"))
        #expect(!Self.page.contains("nodes.\(last).secondsOutOfService"))
    }

    @Test func `the page is small enough to send by mail`() { #expect(Self.page.utf8.count < 1_000_000) }
}

/// Checks the contrast ratios of WCAG 2.2: 4.5 to 1 for text (1.4.3), and 3 to 1 for graphics (1.4.11).
struct ColorContrastTests {
    static let palettes = PageStylesheet.text.matches(of: /:root\{([^}]*)\}/).map { ColorPalette(String($0.1)) }

    @Test func `there is a palette for light and paper, and one for dark`() { #expect(Self.palettes.count == 2) }

    @Test(arguments: palettes) func `text can be read`(palette: ColorPalette) throws {
        let pairs = [
            ("ink", "bg"), ("ink", "card"), ("soft", "bg"), ("soft", "card"), ("warn", "bg"), ("good", "goodbg"),
            ("bad", "badbg"), ("warn", "warnbg"), ("accent", "bg"), ("soft", "band"),
        ]
        for (text, background) in pairs {
            #expect(try palette.contrast(text, background) >= 4.5, "\(text) on \(background)")
        }
    }

    @Test(arguments: palettes) func `chart marks have enough contrast with their background`(
        palette: ColorPalette
    ) throws {
        for mark in ["drain", "service", "return", "bad", "warn", "accent"] {
            #expect(try palette.contrast(mark, "card") >= 3, "\(mark)")
        }
        for mark in ["drain", "service", "return"] { #expect(try palette.contrast(mark, "band") >= 3, "\(mark)") }
    }
}

struct ColorPalette: Sendable {
    private var colors: [String: [Double]] = [:]

    init(_ text: String) {
        for match in text.matches(of: /--([a-z]+):#([0-9a-f]+)/) {
            let digits = match.2.count == 3 ? match.2.flatMap { [$0, $0] } : Array(match.2)
            colors[String(match.1)] = stride(from: 0, to: 6, by: 2).map {
                Double(Int(String(digits[$0...($0 + 1)]), radix: 16) ?? 0) / 255
            }
        }
    }

    func contrast(_ one: String, _ other: String) throws -> Double {
        let (left, right) = (luminance(try #require(colors[one])), luminance(try #require(colors[other])))
        return (max(left, right) + 0.05) / (min(left, right) + 0.05)
    }

    private func luminance(_ color: [Double]) -> Double {
        let linear = color.map { $0 <= 0.04045 ? $0 / 12.92 : pow(($0 + 0.055) / 1.055, 2.4) }
        return 0.2126 * linear[0] + 0.7152 * linear[1] + 0.0722 * linear[2]
    }
}

extension TestJSON {
    /// The value at a path such as `workloads.0.figures.mttr`.
    func at(_ path: String) -> TestJSON {
        path.split(separator: ".").reduce(self) { value, key in
            if case .array(let elements) = value, let index = Int(key), elements.indices.contains(index) {
                return elements[index]
            }
            return value[String(key)]
        }
    }
}
