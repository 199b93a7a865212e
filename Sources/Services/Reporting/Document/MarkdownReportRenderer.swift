/// Renders a report as Markdown, for a ticket, a wiki or a mail. It is the HTML page without the charts.
package struct MarkdownReportRenderer {
    private let writer: ReportTextWriter

    package static func render(
        _ report: AvailabilityReport,
        language: ReportLanguage,
        hasAppendix: Bool = true
    ) -> String {
        MarkdownReportRenderer(writer: ReportTextWriter(.markdown, report, language)).text(
            of: ReportDocument.of(report, hasAppendix: hasAppendix)
        )
    }

    private func text(of document: ReportDocument) -> String {
        var blocks = ["# " + writer.write(document.title)]
        blocks += document.subtitles.map { "**\(writer.write($0))**" }
        blocks += document.summary.map(writer.write)
        let figures = document.keyFigures.map { [$0.name, $0.value, ReportText.list($0.details, separator: "; ")] }
        if !figures.isEmpty { blocks.append(table(["Figure", "Value", "Details"], textColumns: 3, figures)) }
        blocks += document.customerSections.flatMap { section($0, level: 2) }
        if !document.appendixSections.isEmpty { blocks += ["---", heading(ReportDocument.appendixTitle, level: 2)] }
        blocks += document.appendixSections.flatMap { section($0, level: 3) }
        return blocks.joined(separator: "\n\n") + "\n"
    }

    private func heading(_ english: String, level: Int) -> String {
        String(repeating: "#", count: level) + " " + writer.write(.words(english))
    }

    private func section(_ section: ReportDocument.Section, level: Int) -> [String] {
        let blocks = section.blocks.flatMap { paragraphs(of: $0, level: level + 1) }
        return blocks.isEmpty ? [] : [heading(section.title, level: level)] + blocks
    }

    private func paragraphs(of block: ReportDocument.Block, level: Int) -> [String] {
        switch block {
        case .note(let text): return [writer.write(text)]
        case .heading(let text): return [String(repeating: "#", count: level) + " " + writer.write(text)]
        case .table(let content):
            let title = content.showsCaption ? [heading(content.caption, level: level)] : []
            return title + [table(content.headings, textColumns: content.textColumns, content.rows)]
        case .calendar(let calendar):
            let rows = calendar.weeks.map { week in week.map(cell) }
            let legend = writer.write(.list(ReportCalendar.legend, separator: " · "))
            return [table(ReportCalendar.weekdays, textColumns: 7, rows), legend]
        case .definitions(let entries):
            let items = entries.map { "- **\(writer.write($0.term))**: \(writer.write($0.meaning))" }
            return [items.joined(separator: "\n")]
        case .chart: return []
        }
    }

    private func cell(_ day: ReportCalendar.Day?) -> ReportText {
        guard let day else { return .empty }
        return .list([ReportText.result(.verbatim(day.label), day.style)] + day.marks, separator: " ")
    }

    private func table(_ headings: [String], textColumns: Int, _ rows: [[ReportText]]) -> String {
        let titles = headings.map { writer.write(.words($0)) }
        let rules = headings.indices.map { $0 < textColumns ? "---" : "---:" }
        let lines: [[String]] = [titles, rules] + rows.map { $0.map(writer.write) }
        return lines.map { "| \($0.joined(separator: " | ")) |" }.joined(separator: "\n")
    }
}
