import Foundation
import Support

extension Document {
    /// One file that needs no network and no script. On paper, the appendix starts a new page.
    package var html: String { HTMLWriter(page: page, writer: ReportTextWriter(.html, page)).text(of: self) }
}

private struct HTMLWriter {
    let page: HTMLPageFormatter
    let writer: ReportTextWriter

    func text(of document: Document) -> String {
        let title = ReportTextWriter(.plain, page).write(document.title)
        let subtitles = document.subtitles.map { "<p class=\"soft\">\(markup($0))</p>" as HTMLMarkup }
        let sentences = document.summary.map { "<p>\(markup($0))</p>" as HTMLMarkup }
        let summary: HTMLMarkup = sentences.isEmpty ? "" : "<div class=\"card verdict\">\(sentences.joined)</div>\n"
        let tiles: HTMLMarkup =
            document.keyFigures.isEmpty ? "" : "<ul class=\"tiles\">\(document.keyFigures.map(tile).joined)</ul>\n"
        let appendix: HTMLMarkup = """
            <div class="appendix"><h2 class="part">\(page.localize(Document.appendixTitle))</h2>
            \(document.appendix.map(section).joined)</div>
            """
        return page.document(
            title: document.subject.map { "\(title) · \($0)" } ?? title,
            heading: markup(document.title),
            header: subtitles.joined,
            main: """
                <div class="\(document.layout.rawValue)">\(summary)\(tiles)\(document.sections.map(section).joined)</div>
                \(document.appendix.isEmpty ? "" : appendix)
                """,
            footer: markup(document.footer),
            data: document.data.map {
                "<script type=\"application/json\" id=\"report\">\(HTMLMarkup(raw: json($0)))</script>\n"
            } ?? ""
        )
    }

    private func markup(_ text: ReportText) -> HTMLMarkup { HTMLMarkup(raw: writer.write(text)) }

    private func tile(_ figure: Document.KeyFigure) -> HTMLMarkup {
        """
        <li class="tile"><span class="name">\(markup(figure.name))</span>\
        <span class="value">\(markup(figure.value))</span>\(markup(.detailed(.empty, figure.details)))</li>
        """
    }

    private func section(_ section: Document.Section) -> HTMLMarkup {
        let content = section.blocks.map { block($0, level: section.title == nil ? 2 : 3) }.joined
        return section.title.map { page.section($0, content) } ?? content
    }

    private func block(_ block: Document.Block, level: Int) -> HTMLMarkup {
        switch block {
        case .note(let text): return "<p class=\"soft small\">\(markup(text))</p>\n"
        case .paragraph(let text, _): return "<p>\(markup(text))</p>\n"
        case .heading(let text): return "<h\(level)>\(markup(text))</h\(level)>\n"
        case .list(let items):
            let entries = items.map { lines -> HTMLMarkup in
                let below = lines.dropFirst().map { "<div class=\"soft\">\(markup($0))</div>" as HTMLMarkup }
                return "<li>\(lines.prefix(1).map(markup).joined)\(below.joined)</li>"
            }
            return "<ul class=\"items\">\(entries.joined)</ul>\n"
        case .signatures(let roles):
            return "<p class=\"signatures\">\(roles.map { "<span>\(markup($0))</span>" as HTMLMarkup }.joined)</p>"
        case .table(let content): return table(content)
        case .calendar(let content): return calendar(content)
        case .definitions(let entries):
            let items = entries.map { "<dt>\(markup($0.term))</dt><dd>\(markup($0.meaning))</dd>" as HTMLMarkup }
            return "<dl>\(items.joined)</dl>"
        case .chart(let draw): return draw(page)
        }
    }

    /// Each cell carries its heading, which a phone shows beside the value.
    private func table(_ table: Document.Table) -> HTMLMarkup {
        let (headings, textColumns) = (table.columns.map(\.title), table.columns.prefix { $0.alignment == .left }.count)
        let labels = headings.map { page.localize($0) }
        let rows = table.rows.map { cells -> HTMLMarkup in
            cells.enumerated().map { index, cell -> HTMLMarkup in
                if index == 0 { return "<th scope=\"row\" class=\"l\">\(markup(cell))</th>" }
                let style: HTMLMarkup = index < textColumns ? " class=\"l\"" : ""
                return "<td\(style) data-label=\"\(labels[index])\"><div>\(markup(cell))</div></td>"
            }.joined
        }
        let title: HTMLMarkup = table.showsCaption ? "<h3>\(page.localize(table.caption))</h3>" : ""
        return title + page.table(table.caption, headings, left: textColumns, rows)
    }

    private func calendar(_ calendar: ReportCalendar) -> HTMLMarkup {
        let heads = ReportCalendar.weekdays.map { "<th scope=\"col\">\(page.localize($0))</th>" as HTMLMarkup }
        let weeks = calendar.weeks.map { "<tr>\($0.map(cell).joined)</tr>\n" as HTMLMarkup }
        let legend = ReportCalendar.legend.map { "<li>\(markup($0))</li>" as HTMLMarkup }
        return """
            <figure class="card"><table class="calendar"><caption>\(page.localize("Calendar"))</caption>\
            <thead><tr>\(heads.joined)</tr></thead><tbody>
            \(weeks.joined)</tbody></table><ul class="legend">\(legend.joined)</ul></figure>

            """
    }

    private func cell(_ day: ReportCalendar.Day?) -> HTMLMarkup {
        guard let day else { return "<td></td>" }
        let marks = day.marks.map { " <span class=\"mark\">\(markup($0))</span>" as HTMLMarkup }
        return
            "<td class=\"\(day.style.cssClass)\"><time datetime=\"\(day.date)\">\(day.label)</time>\(marks.joined)</td>"
    }

    /// The report as JSON for a `<script>` element. Only `<` must be escaped, because it could end the element.
    private func json(_ report: AvailabilityReport) -> String {
        let encoder = JSONEncoder()
        encoder.outputFormatting = [.sortedKeys, .withoutEscapingSlashes]
        let data = tryOrLog { try encoder.encode(report) } ?? Data("null".utf8)
        let parts = data.split(separator: UInt8(ascii: "<"), omittingEmptySubsequences: false)
        return String(decoding: Array(parts.joined(separator: "\\u003c".utf8)), as: UTF8.self)
    }
}
