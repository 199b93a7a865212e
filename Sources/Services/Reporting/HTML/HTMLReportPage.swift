import Foundation
import Support

/// Renders a report as one HTML file. On paper, the appendix starts a new page after the part for the customer.
package struct HTMLReportPage {
    private let report: AvailabilityReport
    private let page: HTMLPageFormatter
    private let writer: ReportTextWriter

    /// Each affected workload gets its own chart, up to `maxCharts`. Above that, the page shows an overview and only
    /// `maxChartsWithOverview` charts.
    private static let (maxCharts, maxChartsWithOverview) = (12, 6)

    /// - Parameter hasAppendix: false also omits the embedded JSON, which has run IDs and user names.
    package static func render(
        _ report: AvailabilityReport,
        language: ReportLanguage,
        hasAppendix: Bool = true
    ) -> String {
        HTMLReportPage(
            report: report,
            page: HTMLPageFormatter(report, language),
            writer: ReportTextWriter(.html, report, language)
        ).text(of: ReportDocument.of(report, hasAppendix: hasAppendix))
    }

    private func text(of document: ReportDocument) -> String {
        let title = ReportTextWriter(.plain, report, page.language).write(document.title)
        let subtitles = document.subtitles.map { "<p class=\"soft\">\(markup($0))</p>" as HTMLMarkup }
        let summary = document.summary.map { "<p>\(markup($0))</p>" as HTMLMarkup }
        let hasAppendix = !document.appendixSections.isEmpty
        let appendix: HTMLMarkup = """
            <div class="appendix"><h2 class="part">\(page.localize(ReportDocument.appendixTitle))</h2>
            \(document.appendixSections.map(section).joined)</div>
            """
        return page.document(
            title: "\(title) · \(report.cluster)",
            heading: markup(document.title),
            header: subtitles.joined,
            main: """
                <div class="customer\(report.evidence == nil ? "" : " evidence")"><div class="card verdict">\(summary.joined)</div>
                <ul class="tiles">\(document.keyFigures.map(tile).joined)</ul>
                \(document.customerSections.map(section).joined)\(signatures)</div>
                \(hasAppendix ? appendix : "" as HTMLMarkup)
                """,
            footer: footer(hasJSON: hasAppendix),
            data: hasAppendix
                ? "<script type=\"application/json\" id=\"report\">\(HTMLMarkup(raw: json))</script>\n" : ""
        )
    }

    private func footer(hasJSON: Bool) -> HTMLMarkup {
        let program = page.untranslated(report.madeBy.map { "Evenkeel \($0)" } ?? "Evenkeel")
        guard hasJSON else { return page.localize("Made by … from its own records.", program) }
        return page.localize("Made by … from its own records. All figures are also in this file as JSON.", program)
    }

    private func markup(_ text: ReportText) -> HTMLMarkup { HTMLMarkup(raw: writer.write(text)) }

    private func tile(_ figure: ReportDocument.KeyFigure) -> HTMLMarkup {
        """
        <li class="tile"><span class="name">\(markup(figure.name))</span>\
        <span class="value">\(markup(figure.value))</span>\(markup(.detailed(.empty, figure.details)))</li>
        """
    }

    /// Lines for signatures, which only the printed report for a customer has.
    private var signatures: HTMLMarkup {
        if report.customer == nil, report.vendor == nil { return "" }
        let lines = [("Prepared by", report.vendor), ("Accepted by", report.customer), ("Date", nil)].map {
            role,
            name in
            "<span>\(page.localize(role))\(name.map { ": \($0)" } ?? "")</span>" as HTMLMarkup
        }
        return "<p class=\"signatures\">\(lines.joined)</p>"
    }

    private func section(_ section: ReportDocument.Section) -> HTMLMarkup {
        page.section(section.title, section.blocks.map(block).joined)
    }

    private func block(_ block: ReportDocument.Block) -> HTMLMarkup {
        switch block {
        case .note(let text): return "<p class=\"soft small\">\(markup(text))</p>\n"
        case .heading(let text): return "<h3>\(markup(text))</h3>\n"
        case .table(let content): return table(content)
        case .calendar(let content): return calendar(content)
        case .definitions(let entries):
            let items = entries.map { "<dt>\(markup($0.term))</dt><dd>\(markup($0.meaning))</dd>" as HTMLMarkup }
            return "<dl>\(items.joined)</dl>"
        case .chart(let kind): return chart(kind)
        }
    }

    /// Each cell carries its heading, which a phone shows beside the value.
    private func table(_ table: ReportDocument.Table) -> HTMLMarkup {
        let labels = table.headings.map { page.localize($0) }
        let rows = table.rows.map { cells -> HTMLMarkup in
            cells.enumerated().map { index, cell -> HTMLMarkup in
                if index == 0 { return "<th scope=\"row\" class=\"l\">\(markup(cell))</th>" }
                let style: HTMLMarkup = index < table.textColumns ? " class=\"l\"" : ""
                return "<td\(style) data-label=\"\(labels[index])\"><div>\(markup(cell))</div></td>"
            }.joined
        }
        let title: HTMLMarkup = table.showsCaption ? "<h3>\(page.localize(table.caption))</h3>" : ""
        return title + page.table(table.caption, table.headings, left: table.textColumns, rows)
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

    // MARK: Charts

    private func chart(_ chart: ReportDocument.Chart) -> HTMLMarkup {
        switch chart {
        case .incidents: return IncidentLengthChart(incidents: report.incidents, page: page).markup
        case .nodes(let run): return GanttChart(run: run, page: page).markup
        case .readiness: return readinessCharts
        case .errorBudgets:
            let charts = report.objectives.withPaths("objectives").map {
                ErrorBudgetChart(objective: $1, jsonPath: $0, page: page).markup
            }.joined
            return charts.text.isEmpty ? "" : charts + ErrorBudgetChart.legend(page)
        }
    }

    private var readinessCharts: HTMLMarkup {
        let affected = report.workloads.withPaths("workloads").filter(\.row.figures.wasAffected)
        let overview: HTMLMarkup =
            affected.count > Self.maxCharts
            ? OutageOverviewChart(workloads: affected.map(\.row), page: page).markup : ""
        let drawn = affected.prefix(overview.text.isEmpty ? Self.maxCharts : Self.maxChartsWithOverview)
        guard let interval = ReadinessChart.sharedInterval(of: drawn.map(\.row), in: page.window) else { return "" }
        let charts = drawn.map {
            ReadinessChart(workload: $1, jsonPath: $0 + ".figures", interval: interval, page: page).markup
        }
        return overview + charts.joined + ReadinessChart.legend(page)
    }

    /// The report as JSON for a `<script>` element. Only `<` must be escaped, because it could end the element.
    private var json: String {
        let encoder = JSONEncoder()
        encoder.outputFormatting = [.sortedKeys, .withoutEscapingSlashes]
        let data = tryOrLog { try encoder.encode(report) } ?? Data("null".utf8)
        let parts = data.split(separator: UInt8(ascii: "<"), omittingEmptySubsequences: false)
        return String(decoding: Array(parts.joined(separator: "\\u003c".utf8)), as: UTF8.self)
    }
}
