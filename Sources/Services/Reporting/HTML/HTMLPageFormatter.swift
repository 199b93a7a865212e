package import Availability
package import ClusterModel
package import Foundation

/// The language and time zone of an HTML page, with helpers that format figures and build common elements.
package struct HTMLPageFormatter: Sendable {
    package let language: ReportLanguage
    let localTime: LocalTimeFormatter
    let window: TimeRange
    private(set) var wording: ReportWording

    package init(
        _ language: ReportLanguage,
        zone: TimeZone = .gmt,
        window: TimeRange = TimeRange(from: Instant(milliseconds: 0), to: Instant(milliseconds: 0))
    ) {
        (self.language, localTime, self.window) = (language, LocalTimeFormatter(zone), window)
        wording = ReportWording(language)
    }

    init(_ report: AvailabilityReport, _ language: ReportLanguage) {
        let start = Instant(text: report.period.from) ?? Instant(milliseconds: 0)
        self.init(
            language,
            zone: report.timeZone,
            window: TimeRange(from: start, to: Instant(text: report.period.to) ?? start)
        )
        wording = ReportWording(language, report.orchestrator)
    }

    // MARK: Text

    /// Translates a fixed English text of the page into the page's language.
    package func localize(_ english: String) -> String { wording.text(english) }

    /// Translates a sentence, and fills each `…` with one of `parts`.
    package func localize(_ english: String, _ parts: HTMLMarkup...) -> HTMLMarkup {
        HTMLMarkup(raw: wording.text(english, parts.map(\.text), escape: HTMLMarkup.escaped))
    }

    /// Translates a message from a run or from another program into the page's language, if a translation is known.
    package func translate(_ message: LocalizableMessage) -> String { language.text(message) }

    func duration(_ seconds: Double) -> String { language.duration(ReportNumberFormatter.duration(seconds)) }
    func timeText(_ instant: Instant) -> String { localTime.text(instant) }
    func timeText(_ text: String) -> String { Instant(text: text).map(timeText) ?? text }

    /// Marks a name, such as a node name, so that browsers do not translate it.
    package func untranslated(_ text: String) -> HTMLMarkup { "<span translate=\"no\">\(text)</span>" }

    // MARK: Numbers that also appear in the JSON report

    /// Renders a number of the report as a `<data>` element. The attributes contain the exact value, and the number's
    /// path in the report's JSON data.
    func figure(_ figure: ReportNumberWithFormat, at path: String) -> HTMLMarkup {
        let shown = wording.text(of: figure)
        guard let exact = figure.exactText else { return "\(shown)" }
        return "<data value=\"\(exact)\" data-path=\"\(path)\">\(shown)</data>"
    }

    func duration(_ seconds: Double?, at path: String) -> HTMLMarkup { figure(.duration(seconds), at: path) }
    func percent(_ share: Double?, at path: String) -> HTMLMarkup { figure(.percent(share), at: path) }

    // MARK: Parts of a page

    /// Renders a complete HTML page that needs no network and no script.
    ///
    /// - Parameters:
    ///   - header: the content below the heading.
    ///   - data: machine-readable data to embed in the page.
    package func document(
        title: String,
        heading: HTMLMarkup,
        header: HTMLMarkup,
        main: HTMLMarkup,
        footer: HTMLMarkup,
        data: HTMLMarkup = ""
    ) -> String {
        let page: HTMLMarkup = """
            <!doctype html>
            <html lang="\(language.rawValue)"><head><meta charset="utf-8">\
            <meta name="viewport" content="width=device-width,initial-scale=1">\
            <meta http-equiv="Content-Security-Policy" content="default-src 'none';style-src 'unsafe-inline'">\
            <title>\(title)</title><style>\(HTMLMarkup(raw: PageStylesheet.text))</style></head><body>
            <a class="skip" href="#content">\(localize("Skip to content"))</a>
            <header><h1>\(heading)</h1>\(header)</header>
            <main id="content">
            \(main)
            </main>
            <footer><p>\(footer)</p></footer>
            \(data)</body></html>

            """
        return page.text
    }

    /// Renders the key figures as tiles, side by side.
    package func tiles(_ tiles: [(name: String, value: HTMLMarkup, note: HTMLMarkup)]) -> HTMLMarkup {
        let items = tiles.map { name, value, note -> HTMLMarkup in
            """
            <li class="tile"><span class="name">\(localize(name))</span><span class="value">\(value)</span>\
            <span class="note">\(note)</span></li>
            """
        }
        return "<ul class=\"tiles\">\(items.joined)</ul>"
    }

    /// Renders a section with a heading. Empty if there is no content.
    package func section(_ title: String, _ content: HTMLMarkup) -> HTMLMarkup {
        if content.text.isEmpty { return "" }
        let id = title.lowercased().filter { $0.isLetter }
        return """
            <section aria-labelledby="\(id)"><h2 id="\(id)">\(localize(title))</h2>
            \(content)</section>

            """
    }

    /// Renders an HTML table with a caption.
    ///
    /// - Parameters:
    ///   - heads: the column headings in English. An empty string omits a heading.
    ///   - left: the number of leading columns that are left-aligned.
    package func table(_ caption: String, _ heads: [String], left: Int = 1, _ rows: [HTMLMarkup]) -> HTMLMarkup {
        let cells = heads.enumerated().map { index, head -> HTMLMarkup in
            head.isEmpty
                ? "<td></td>"
                : "<th scope=\"col\"\(index < left ? HTMLMarkup(raw: " class=\"l\"") : "")>\(localize(head))</th>"
        }
        return """
            <div class="card scroll" tabindex="0" role="group" aria-label="\(localize(caption))"><table>\
            <caption>\(localize(caption))</caption><thead><tr>\(cells.joined)</tr></thead><tbody>
            \(rows.map { "<tr>\($0)</tr>\n" as HTMLMarkup }.joined)</tbody></table></div>

            """
    }

    /// Renders an SVG drawing that is 1000 units wide. The drawing scrolls on narrow screens.
    package func drawing(_ name: HTMLMarkup, height: Double, _ shapes: HTMLMarkup) -> HTMLMarkup {
        """
        <div class="scroll" tabindex="0" role="group" aria-label="\(name)">\
        <svg viewBox="0 0 1000 \(height)" role="img" aria-label="\(name)">\(shapes)</svg></div>
        """
    }

    func note(_ text: String) -> HTMLMarkup { "<p class=\"soft small\">\(localize(text))</p>" }

    /// Renders a note that the chart is incomplete, if `isTruncated` is true.
    func truncatedChartNote(_ isTruncated: Bool) -> HTMLMarkup {
        isTruncated ? note("See the JSON report for the full list.") : ""
    }

    /// Renders the legend of a drawing: each shape with its meaning.
    package func legend(_ entries: [(shape: HTMLMarkup, name: String)]) -> HTMLMarkup {
        let items = entries.map { shape, name -> HTMLMarkup in
            "<li><svg viewBox=\"0 0 18 10\" aria-hidden=\"true\">\(shape)</svg>\(localize(name))</li>"
        }
        return "<ul class=\"legend\">\(items.joined)</ul>\n"
    }
}
