package import Availability
import ClusterModel
package import Foundation

/// What all pages share: the language, the zone, how figures are written, and the parts that a page is made of.
package struct HTMLPageContext: Sendable {
    package let language: ReportLanguage
    let local: LocalTimeFormatter
    let window: Interval

    package init(
        _ language: ReportLanguage,
        zone: TimeZone = .gmt,
        window: Interval = Interval(from: Instant(milliseconds: 0), to: Instant(milliseconds: 0))
    ) {
        (self.language, local, self.window) = (language, LocalTimeFormatter(zone), window)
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
    package func say(_ english: String) -> String { language.say(english) }

    /// A sentence with something in each `…`.
    package func say(_ english: String, _ parts: HTMLMarkup...) -> HTMLMarkup { language.say(english, parts) }

    /// What a run or a tool has said, where it is known how to say it in the page's language.
    package func tell(_ text: String) -> String { language.tell(text) }

    func length(_ seconds: Double) -> String { language.tell(ReportNumberFormatter.length(seconds)) }
    func moment(_ instant: Instant) -> String { local.text(instant) }
    func moment(_ text: String) -> String { Instant(text: text).map(moment) ?? text }

    /// A moment of the JSON, for people and for programs.
    package func time(_ text: String) -> HTMLMarkup { "<time datetime=\"\(text)\">\(moment(text))</time>" }

    /// What somebody gave a name, which no browser should translate.
    package func name(_ text: String) -> HTMLMarkup { "<span translate=\"no\">\(text)</span>" }

    // MARK: Figures that a program can compare with the JSON

    /// A figure, with the JSON's own number and where it stands there.
    func figure(_ figure: ReportNumber, at path: String) -> HTMLMarkup {
        guard let value = figure.value, let text = figure.text else { return "—" }
        let number = if case .count(let count) = figure { "\(count)" } else { "\(value)" }
        return "<data value=\"\(number)\" data-path=\"\(path)\">\(language.tell(text))</data>"
    }

    func length(_ seconds: Double?, at path: String) -> HTMLMarkup { figure(.length(seconds), at: path) }
    func percent(_ share: Double?, at path: String) -> HTMLMarkup { figure(.percent(share), at: path) }
    func seen(_ share: Double?, at path: String) -> HTMLMarkup { figure(.seen(share), at: path) }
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
            <a class="skip" href="#content">\(say("Skip to the content"))</a>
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
            <li class="tile"><span class="name">\(say(name))</span><span class="value">\(value)</span>\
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
            <section aria-labelledby="\(id)"><h2 id="\(id)">\(say(title))</h2>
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
                : "<th scope=\"col\"\(index < left ? HTMLMarkup(raw: " class=\"l\"") : "")>\(say(head))</th>"
        }
        return """
            <div class="card scroll" tabindex="0" role="group" aria-label="\(say(caption))"><table>\
            <caption>\(say(caption))</caption><thead><tr>\(cells.joined)</tr></thead><tbody>
            \(rows.map { "<tr>\($0)</tr>\n" as HTMLMarkup }.joined)</tbody></table></div>

            """
    }

    /// - Parameter style: `good`, `bad`, `warn` or `plain`.
    package func badge(_ text: String, _ style: String) -> HTMLMarkup {
        "<span class=\"badge \(style)\">\(say(text))</span>"
    }

    /// A drawing of a thousand units' width, which scrolls where there is no room for it.
    package func drawing(_ name: HTMLMarkup, height: Double, _ shapes: HTMLMarkup) -> HTMLMarkup {
        """
        <div class="scroll" tabindex="0" role="group" aria-label="\(name)">\
        <svg viewBox="0 0 1000 \(height)" role="img" aria-label="\(name)">\(shapes)</svg></div>
        """
    }

    func note(_ text: String) -> HTMLMarkup { "<p class=\"soft small\">\(say(text))</p>" }

    /// What the colours of a drawing mean, each with its shape.
    package func legend(_ entries: [(shape: HTMLMarkup, name: String)]) -> HTMLMarkup {
        let items = entries.map { shape, name -> HTMLMarkup in
            "<li><svg viewBox=\"0 0 18 10\" aria-hidden=\"true\">\(shape)</svg>\(say(name))</li>"
        }
        return "<ul class=\"legend\">\(items.joined)</ul>\n"
    }
}
