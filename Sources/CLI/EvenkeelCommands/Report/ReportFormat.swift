import ArgumentParser
import ClusterModel
import Config
import Reporting

/// The output formats of `evenkeel report`.
enum ReportFormat: String, ExpressibleByArgument, CaseIterable {
    case text, json, csv, html, openmetrics

    /// True for formats that are only available in a report over a time period, not in the report of a single run.
    var needsPeriodReport: Bool { self == .csv || self == .html || self == .openmetrics }

    /// Renders the report in this format, ending with a newline.
    func render(_ report: AvailabilityReport, language: ReportLanguage) throws -> String {
        switch self {
        case .text:
            TextReportRenderer.render(
                report,
                width: Console.resultWidth,
                height: Console.screenHeight,
                color: Console.usesColor
            )
        case .json: try Console.json(report) + "\n"
        case .csv: CSVReportRenderer.render(report)
        case .html: HTMLReportPage.render(report, language: language)
        case .openmetrics: OpenMetricsReportRenderer.render(report)
        }
    }
}

extension ReportLanguage: ExpressibleByArgument {}

/// Matches workloads by a `NAMESPACE/NAME` pattern, in which `*` stands for any characters.
enum WorkloadNamePattern {
    static func matching(_ pattern: String) -> @Sendable (WorkloadID) -> Bool {
        let pattern = GlobPattern(pattern)
        return { pattern.matches("\($0.namespace)/\($0.name)") }
    }
}
