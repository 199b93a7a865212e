package import Availability
import ClusterModel
package import Foundation

/// What all pages share: the language, the zone, how figures are written, and the parts that a page is made of.
package struct HTMLPageContext: Sendable {
    package let language: ReportLanguage
    let localTime: LocalTimeFormatter
    let window: Interval

    package init(
        _ language: ReportLanguage,
        zone: TimeZone = .gmt,
        window: Interval = Interval(from: Instant(milliseconds: 0), to: Instant(milliseconds: 0))
    ) {
        (self.language, localTime, self.window) = (language, LocalTimeFormatter(zone), window)
    }

    init(_ report: PeriodReport, _ language: ReportLanguage) {
        let start = Instant(text: report.period.from) ?? Instant(milliseconds: 0)
        self.init(
            language,
            zone: TimeZone(identifier: report.period.timeZone) ?? .gmt,
            window: Interval(from: start, to: Instant(text: report.period.to) ?? start)
        )
    }

    // MARK: Words

    /// An English text of a page in its language.
    package func localize(_ english: String) -> String { language.localize(english) }

    /// A sentence with something in each `…`.
    package func localize(_ english: String, _ parts: HTMLMarkup...) -> HTMLMarkup { language.localize(english, parts) }

    /// What a run or a tool has said, where it is known how to say it in the page's language.
    package func translate(_ text: String) -> String { language.translate(text) }

    func duration(_ seconds: Double) -> String { language.translate(ReportNumberFormatter.duration(seconds)) }
    func timeText(_ instant: Instant) -> String { localTime.text(instant) }
    func timeText(_ text: String) -> String { Instant(text: text).map(timeText) ?? text }

    /// A moment of the JSON, for people and for programs.
    package func time(_ text: String) -> HTMLMarkup { "<time datetime=\"\(text)\">\(timeText(text))</time>" }

    /// What somebody gave a name, which no browser should translate.
    package func untranslated(_ text: String) -> HTMLMarkup { "<span translate=\"no\">\(text)</span>" }

    // MARK: Figures that a program can compare with the JSON

    /// A figure, with the JSON's own number and where it stands there.
    func figure(_ figure: ReportNumber, at path: String) -> HTMLMarkup {
        guard let value = figure.value, let text = figure.text else { return "—" }
        let number = if case .count(let count) = figure { "\(count)" } else { "\(value)" }
        return "<data value=\"\(number)\" data-path=\"\(path)\">\(language.translate(text))</data>"
    }

    func duration(_ seconds: Double?, at path: String) -> HTMLMarkup { figure(.duration(seconds), at: path) }
    func percent(_ share: Double?, at path: String) -> HTMLMarkup { figure(.percent(share), at: path) }
    func coverage(_ share: Double?, at path: String) -> HTMLMarkup { figure(.coverage(share), at: path) }
    func count(_ number: Int, at path: String) -> HTMLMarkup { figure(.count(number), at: path) }

    // MARK: Parts of a page

    /// A whole page that needs nothing else: no network, no script.
    ///
    /// - Parameters:
    ///   - header: what stands below the heading.
    ///   - data: what programs read.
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
            <a class="skip" href="#content">\(localize("Skip to the content"))</a>
            <header><h1>\(heading)</h1>\(header)</header>
            <main id="content">
            \(main)
            </main>
            <footer><p>\(footer)</p></footer>
            \(data)</body></html>

            """
        return page.text
    }

    /// The figures that matter most, side by side.
    package func tiles(_ tiles: [(name: String, value: HTMLMarkup, note: HTMLMarkup)]) -> HTMLMarkup {
        let items = tiles.map { name, value, note -> HTMLMarkup in
            """
            <li class="tile"><span class="name">\(localize(name))</span><span class="value">\(value)</span>\
            <span class="note">\(note)</span></li>
            """
        }
        return "<ul class=\"tiles\">\(items.joined)</ul>"
    }

    /// Nothing where there is no content.
    package func section(_ title: String, _ content: HTMLMarkup) -> HTMLMarkup {
        if content.text.isEmpty { return "" }
        let id = title.lowercased().filter { $0.isLetter }
        return """
            <section aria-labelledby="\(id)"><h2 id="\(id)">\(localize(title))</h2>
            \(content)</section>

            """
    }

    /// - Parameters:
    ///   - heads: in English; an empty one for a column that explains itself.
    ///   - left: how many of the columns begin at the left.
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

    /// - Parameter style: `good`, `bad`, `warn` or `plain`.
    package func badge(_ text: String, _ style: String) -> HTMLMarkup {
        "<span class=\"badge \(style)\">\(localize(text))</span>"
    }

    /// A drawing of a thousand units' width, which scrolls where there is no room for it.
    package func drawing(_ name: HTMLMarkup, height: Double, _ shapes: HTMLMarkup) -> HTMLMarkup {
        """
        <div class="scroll" tabindex="0" role="group" aria-label="\(name)">\
        <svg viewBox="0 0 1000 \(height)" role="img" aria-label="\(name)">\(shapes)</svg></div>
        """
    }

    func note(_ text: String) -> HTMLMarkup { "<p class=\"soft small\">\(localize(text))</p>" }

    /// What the colours of a drawing mean, each with its shape.
    package func legend(_ entries: [(shape: HTMLMarkup, name: String)]) -> HTMLMarkup {
        let items = entries.map { shape, name -> HTMLMarkup in
            "<li><svg viewBox=\"0 0 18 10\" aria-hidden=\"true\">\(shape)</svg>\(localize(name))</li>"
        }
        return "<ul class=\"legend\">\(items.joined)</ul>\n"
    }
}
