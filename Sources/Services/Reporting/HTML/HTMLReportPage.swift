import Foundation
import Support

/// Renders a period's report as one HTML file: objectives, outages and their causes, maintenance work, and then the
/// details.
package struct HTMLReportPage {
    let report: AvailabilityReport
    let page: HTMLPageFormatter

    /// Each affected workload gets its own chart, up to `maxCharts`. Above that, the page shows an overview and only
    /// `maxChartsWithOverview` charts.
    private static let (maxCharts, maxChartsWithOverview) = (12, 6)

    package static func render(_ report: AvailabilityReport, language: ReportLanguage) -> String {
        HTMLReportPage(report: report, page: HTMLPageFormatter(report, language)).text
    }

    private var text: String {
        let title = report.run.map { page.translate($0.headline) } ?? page.localize("Availability report")
        return page.document(
            title: "\(title) · \(report.cluster) · \(report.period.name)",
            heading: report.run.map { _ in page.untranslated(title) }
                ?? "\(title): \(page.untranslated(report.cluster))",
            header: header,
            main: """
                \(verdict)\(tiles)
                \(page.section("Objectives", objectives))\
                \(page.section("What was down", "\(workloads)\(outages)"))\
                \(page.section("What was done", "\(runs)\(notices)\(nodes)\(tasks)"))\
                <div class="details">\(details)</div>\(page.section("What the figures mean", glossary))
                """,
            footer:
                "\(page.localize("Made by Evenkeel from its own records. All figures are also in this file as JSON."))",
            data: "<script type=\"application/json\" id=\"report\">\(HTMLMarkup(raw: json))</script>\n"
        )
    }

    // MARK: The summary

    private var header: HTMLMarkup {
        let unseen = report.observation.secondsUnobserved
        let lines: [HTMLMarkup?] = [
            report.recipientText.map { "<p><strong>\(page.untranslated($0))</strong></p>" },
            """
            <p class="soft"><strong translate="no">\(report.run == nil ? report.period.name : "\(report.cluster) · \(report.period.name)")\
            </strong> · \(page.time(report.period.from)) – \(page.time(report.period.to)) (\(page.untranslated(report.period.timeZone)))</p>
            """,
            report.run?.reason.map { "<p class=\"warn\">\(page.untranslated(page.translate($0)))</p>" },
            unseen > 0
                ? """
                <p class="warn">\(page.localize(
                    "Not observed for …. That time is in no figure: it counts neither as up nor as down.",
                    page.duration(unseen, at: "observation.secondsUnobserved")
                ))</p>
                """ : nil,
            report.missingRuns.map {
                "<p class=\"warn\">\(page.localize("Runs that were removed from the record")): \(page.count($0, at: "missingRuns"))</p>"
            },
        ]
        return lines.compactMap(\.self).joined
    }

    /// Shows whether each objective was met, the missed ones first.
    private var verdict: HTMLMarkup {
        let all = Array(report.objectives.enumerated())
        let groups = [(false as Bool?, "✗ not kept", "bad"), (nil, "not known", "plain"), (true, "✓ kept", "good")]
        let lines = groups.compactMap { kept, word, style -> HTMLMarkup? in
            let names = all.filter { $0.element.isMet == kept }.map { index, objective -> HTMLMarkup in
                let path = "objectives.\(index)"
                let availabilityMarkup: HTMLMarkup =
                    kept == nil
                    ? page.localize(
                        "seen … of the time",
                        page.coverage(objective.coverage ?? 0, at: path + ".coverage")
                    )
                    : page.localize(
                        "… of …",
                        page.percent(objective.availability, at: path + ".availability"),
                        page.percent(objective.target, at: path + ".target")
                    )
                return "\(page.untranslated(objective.workload)) (\(availabilityMarkup))"
            }
            if names.isEmpty { return nil }
            return "<p>\(page.badge(word, style)) \(HTMLMarkup(raw: names.map(\.text).joined(separator: ", ")))</p>"
        }
        return lines.isEmpty ? "" : "<div class=\"card verdict\">\(lines.joined)</div>\n"
    }

    private var tiles: HTMLMarkup {
        let (totals, before) = (report.totals, report.previous?.totals)
        let seen = page.localize("seen … of the time", page.coverage(totals.coverage ?? 0, at: "totals.coverage"))
        let availabilityMarkup = page.percent(totals.availability, at: "totals.availability")
        func earlier(_ figure: ReportNumberWithFormat, _ key: String) -> HTMLMarkup {
            before == nil ? "" : "<br>\(page.localize("Period before")): \(page.figure(figure, at: "before.\(key)"))"
        }
        let count: HTMLMarkup =
            totals.outages == 0
            ? "\(page.localize("no outage"))"
            : "\(page.localize("Outages")): \(page.count(totals.outages, at: "totals.outages"))"
        let outages = count + earlier(.count(before?.outages ?? 0), "totals.outages")
        let between: HTMLMarkup =
            (totals.mtbf ?? 0) > 0
            ? "<br>\(page.localize("From one outage of a workload to its next")): \(page.duration(totals.mtbf, at: "totals.mtbf"))"
            : ""
        return page.tiles([
            (
                "Availability",
                totals.isKnown ? availabilityMarkup : "<span class=\"soft\">\(page.localize("not known"))</span>",
                totals.isKnown || totals.availability == nil
                    ? "\(seen)\(earlier(.percent(before.flatMap { $0.isKnown ? $0.availability : nil }), "totals.availability"))"
                    : "\(seen)<br>\(page.localize("of the observed time")): \(availabilityMarkup)"
            ),
            (
                "Downtime in total", page.duration(totals.secondsDown, at: "totals.secondsDown"),
                """
                \(page.localize("planned")) \(page.duration(totals.secondsDownPlanned, at: "totals.secondsDownPlanned"))<br>\
                \(page.localize("unplanned")) \(page.duration(totals.secondsDownUnplanned, at: "totals.secondsDownUnplanned"))\
                \(earlier(.duration(before?.secondsDown), "totals.secondsDown"))
                """
            ),
            ("Mean time to repair", page.duration(totals.mttr, at: "totals.mttr"), "\(outages)\(between)"),
            (
                "Maintenance of nodes", page.count(report.changes.maintenances, at: "changes.services"),
                """
                \(page.localize("failed")): \(page.count(report.changes.failed, at: "changes.failed"))\
                \(earlier(.count(report.previous?.changes.maintenances ?? 0), "changes.services"))
                """
            ),
        ])
    }

    // MARK: The details

    private var details: HTMLMarkup {
        let affected = report.workloads.enumerated().filter { $0.element.figures.wasAffected }
        let overview =
            affected.count > Self.maxCharts
            ? OutageOverviewChart(workloads: affected.map(\.element), page: page).markup : ""
        let readiness = affected.prefix(overview.text.isEmpty ? Self.maxCharts : Self.maxChartsWithOverview).map {
            ReadinessChart(workload: $1, jsonPath: "workloads.\($0).figures", page: page).markup
        }.joined
        let budgets = report.objectives.enumerated().map {
            ErrorBudgetChart(objective: $1, jsonPath: "objectives.\($0)", page: page).markup
        }.joined
        return [
            page.section("Nodes over time", report.runs.enumerated().map(ganttSection).joined),
            page.section(
                "Readiness of the affected workloads",
                readiness.text.isEmpty ? "" : "\(overview)\(readiness)\(ReadinessChart.legend(page))"
            ),
            page.section(
                "Error budget over time",
                budgets.text.isEmpty ? "" : "\(budgets)\(ErrorBudgetChart.legend(page))"
            ),
            page.section("Durations by step", steps), page.section("Seen from outside", probes),
        ].joined
    }

    /// Renders a run's Gantt chart, and a table of the maintenance phases of each node.
    private func ganttSection(_ index: Int, _ run: AvailabilityReport.Run) -> HTMLMarkup {
        let moved = run.maintenances.enumerated().filter { $0.element.outOfService > 0 }
        if moved.isEmpty { return "" }
        let (listed, omits) = page.limitEntries(moved) { $0.element.outOfService }
        return """
            \(GanttChart(run: run, page: page).markup)\
            \(page.table("Parts of each node's time", ReportColumns.maintenances(of: run), listed, of: "runs.\(index).services"))\
            \(page.truncatedTableNote(omits))
            """
    }

    private var glossary: HTMLMarkup {
        let entries = Self.glossaryEntries.map {
            "<dt>\(page.localize($0))</dt><dd>\(page.localize($1))</dd>" as HTMLMarkup
        }
        return "<dl>\(entries.joined)</dl>"
    }

    static let glossaryEntries = [
        ("Down", "a workload has no healthy pod although it wants some"),
        ("Below budget", "fewer pods are healthy than a PodDisruptionBudget is to keep"),
        ("Planned", "the outage began while Evenkeel moved pods of that workload, in a run or for a person"),
        ("Availability", "observed time that was not down, divided by all observed time"),
        ("Observed", "the part of the period that has health data; the rest counts neither as up nor as down"),
        ("Not known", "less than 90% of the time was observed, which is too little for a result"),
        ("Control plane", "the cluster's API, asked every five seconds while a run or a watch was at work"),
        ("Mean time to repair", "mean observed length of the outages that ended"),
        ("Error budget", "the downtime that the objective allows in the time that is judged"),
        ("Out of service", "from the cordon of a node until it was uncordoned, by Evenkeel or otherwise"),
    ]

    /// The report as JSON for a `<script>` element. Only `<` must be escaped, because it could end the element.
    private var json: String {
        let encoder = JSONEncoder()
        encoder.outputFormatting = [.sortedKeys, .withoutEscapingSlashes]
        let data = tryOrLog { try encoder.encode(report) } ?? Data("null".utf8)
        return String(decoding: data, as: UTF8.self).replacing("<", with: "\\u003c")
    }
}
