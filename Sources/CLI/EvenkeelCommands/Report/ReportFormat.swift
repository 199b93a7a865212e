import ArgumentParser
import Operations
import Reporting

/// The output formats of `evenkeel report`.
enum ReportFormat: String, ExpressibleByArgument, CaseIterable {
    case text, json, csv, html, markdown, openmetrics

    /// True for formats that are only available in a report over a time period, not in the report of a single run.
    var needsPeriodReport: Bool { self != .text && self != .json }

    /// Renders the report in this format, ending with a newline.
    ///
    /// - Parameter table: the table of a CSV report. Nil gives the combined table.
    func render(
        _ report: AvailabilityReport,
        language: ReportLanguage,
        table: CSVReportTable?,
        hasAppendix: Bool
    ) throws -> String {
        switch self {
        case .text:
            Document(report, forTerminalOf: Console.resultWidth).text(
                width: Console.resultWidth,
                height: Console.screenHeight,
                color: Console.usesColor
            )
        case .json: try PrintableJSON.text(of: report) + "\n"
        case .csv: table?.render(report) ?? CSVReportRenderer.render(report)
        case .html: Document(report, language: language, hasAppendix: hasAppendix).html
        case .markdown: Document(report, language: language, hasAppendix: hasAppendix).markdown
        case .openmetrics: OpenMetricsReportRenderer.render(report)
        }
    }
}

extension ReportLanguage: ExpressibleByArgument {}
extension CSVReportTable: ExpressibleByArgument {}
