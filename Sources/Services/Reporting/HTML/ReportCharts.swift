/// The charts of a report that repeat for each objective or workload.
struct ReportCharts {
    let report: AvailabilityReport
    let page: HTMLPageFormatter

    /// Above `maxCharts` affected workloads, the page shows an overview and only `maxChartsWithOverview` charts.
    private static let (maxCharts, maxChartsWithOverview) = (12, 6)

    var errorBudgets: HTMLMarkup {
        let charts = report.objectives.withPaths("objectives").map {
            ErrorBudgetChart(objective: $1, jsonPath: $0, page: page).markup
        }.joined
        return charts.text.isEmpty ? "" : charts + ErrorBudgetChart.legend(page)
    }

    var readiness: HTMLMarkup {
        let affected = report.affectedWorkloads.filter { !$0.row.kind.isEmpty }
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
}
