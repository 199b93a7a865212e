import Foundation
import Support

/// A period's report as one HTML file: was the promise kept, what was down and why, what was done, and then every detail.
package struct HTMLReportPage {
    let report: PeriodReport
    let page: HTMLPageContext

    /// Workloads whose readiness is drawn pod by pod. Where there are more, one drawing of all leads, and fewer follow.
    private static let (charts, chartsAfterAll) = (12, 6)

    package static func render(_ report: PeriodReport, language: ReportLanguage) -> String {
        HTMLReportPage(report: report, page: HTMLPageContext(report, language)).text
    }

    private var text: String {
        let title = report.run.map { page.tell($0.headline) } ?? page.say("Availability report")
        return page.document(
            title: "\(title) · \(report.cluster) · \(report.period.name)",
            heading: report.run.map { _ in page.name(title) } ?? "\(title): \(page.name(report.cluster))",
            header: header,
            main: """
                \(verdict)\(tiles)
                \(page.section("Objectives", objectives))\
                \(page.section("What was down", "\(workloads)\(outages)"))\
                \(page.section("What was done", "\(runs)\(notices)\(nodes)"))\
                <div class="details">\(details)</div>\(page.section("What the figures mean", glossary))
                """,
            footer: "\(page.say("Made by Evenkeel from its own records. All figures are also in this file as JSON."))",
            data: "<script type=\"application/json\" id=\"report\">\(HTMLMarkup(raw: json))</script>\n"
        )
    }

    // MARK: The summary

    private var header: HTMLMarkup {
        let unseen = report.observation.secondsUnobserved
        let lines: [HTMLMarkup?] = [
            report.addressee.map { "<p><strong>\(page.name($0))</strong></p>" },
            """
            <p class="soft"><strong translate="no">\(report.run == nil ? report.period.name : "\(report.cluster) · \(report.period.name)")\
            </strong> · \(page.time(report.period.from)) – \(page.time(report.period.to)) (\(page.name(report.period.timeZone)))</p>
            """,
            report.run?.reason.map { "<p class=\"warn\">\(page.name(page.tell($0)))</p>" },
            unseen > 0
                ? """
                <p class="warn">\(page.say(
                    "Not observed for …. That time is in no figure: it counts neither as up nor as down.",
                    page.length(unseen, at: "observation.secondsUnobserved")
                ))</p>
                """ : nil,
            report.missingRuns.map {
                "<p class=\"warn\">\(page.say("Runs that were removed from the record")): \(page.count($0, at: "missingRuns"))</p>"
            },
        ]
        return lines.compactMap(\.self).joined
    }

    /// Whether each promise was kept, the broken ones first.
    private var verdict: HTMLMarkup {
        let all = Array(report.objectives.enumerated())
        let groups = [(false as Bool?, "✗ not kept", "bad"), (nil, "not known", "plain"), (true, "✓ kept", "good")]
        let lines = groups.compactMap { kept, word, style -> HTMLMarkup? in
            let names = all.filter { $0.element.kept == kept }.map { index, objective -> HTMLMarkup in
                let path = "objectives.\(index)"
                let had: HTMLMarkup =
                    kept == nil
                    ? page.say("seen … of the time", page.seen(objective.coverage ?? 0, at: path + ".coverage"))
                    : page.say(
                        "… of …",
                        page.percent(objective.availability, at: path + ".availability"),
                        page.percent(objective.target, at: path + ".target")
                    )
                return "\(page.name(objective.workload)) (\(had))"
            }
            if names.isEmpty { return nil }
            return "<p>\(page.badge(word, style)) \(HTMLMarkup(raw: names.map(\.text).joined(separator: ", ")))</p>"
        }
        return lines.isEmpty ? "" : "<div class=\"card verdict\">\(lines.joined)</div>\n"
    }

    private var tiles: HTMLMarkup {
        let (totals, before) = (report.totals, report.before?.totals)
        let seen = page.say("seen … of the time", page.seen(totals.coverage ?? 0, at: "totals.coverage"))
        let had = page.percent(totals.availability, at: "totals.availability")
        func earlier(_ figure: ReportNumber, _ key: String) -> HTMLMarkup {
            before == nil ? "" : "<br>\(page.say("Period before")): \(page.figure(figure, at: "before.\(key)"))"
        }
        let count: HTMLMarkup =
            totals.outages == 0
            ? "\(page.say("no outage"))"
            : "\(page.say("Outages")): \(page.count(totals.outages, at: "totals.outages"))"
        let outages = count + earlier(.count(before?.outages ?? 0), "totals.outages")
        let between: HTMLMarkup =
            (totals.mtbf ?? 0) > 0
            ? "<br>\(page.say("From one outage of a workload to its next")): \(page.length(totals.mtbf, at: "totals.mtbf"))"
            : ""
        return page.tiles([
            (
                "Availability", totals.isKnown ? had : "<span class=\"soft\">\(page.say("not known"))</span>",
                totals.isKnown || totals.availability == nil
                    ? "\(seen)\(earlier(.percent(before.flatMap { $0.isKnown ? $0.availability : nil }), "totals.availability"))"
                    : "\(seen)<br>\(page.say("of the observed time")): \(had)"
            ),
            (
                "Downtime in total", page.length(totals.secondsDown, at: "totals.secondsDown"),
                """
                \(page.say("planned")) \(page.length(totals.secondsDownPlanned, at: "totals.secondsDownPlanned"))<br>\
                \(page.say("unplanned")) \(page.length(totals.secondsDownUnplanned, at: "totals.secondsDownUnplanned"))\
                \(earlier(.length(before?.secondsDown), "totals.secondsDown"))
                """
            ),
            ("Mean time to repair", page.length(totals.mttr, at: "totals.mttr"), "\(outages)\(between)"),
            (
                "Maintenance of nodes", page.count(report.changes.services, at: "changes.services"),
                """
                \(page.say("failed")): \(page.count(report.changes.failed, at: "changes.failed"))\
                \(earlier(.count(report.before?.changes.services ?? 0), "changes.services"))
                """
            ),
        ])
    }

    // MARK: The details

    private var details: HTMLMarkup {
        let felt = report.workloads.enumerated().filter { $0.element.figures.feltSomething }
        let overview =
            felt.count > Self.charts ? OutageOverviewChart(workloads: felt.map(\.element), page: page).markup : ""
        let readiness = felt.prefix(overview.text.isEmpty ? Self.charts : Self.chartsAfterAll).map {
            ReadinessChart(workload: $1, path: "workloads.\($0).figures", page: page).markup
        }.joined
        let budgets = report.objectives.enumerated().map {
            ErrorBudgetChart(objective: $1, path: "objectives.\($0)", page: page).markup
        }.joined
        return [
            page.section("Nodes over time", report.runs.enumerated().map(schedule).joined),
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

    /// A run's nodes as bars, and the parts of their time.
    private func schedule(_ index: Int, _ run: PeriodReport.Run) -> HTMLMarkup {
        let moved = run.services.enumerated().filter { $0.element.outOfService > 0 }
        if moved.isEmpty { return "" }
        let (listed, omits) = page.listed(moved) { $0.element.outOfService }
        return """
            \(GanttChart(run: run, page: page).markup)\
            \(page.table("Parts of each node's time", ReportColumns.services(of: run), listed, of: "runs.\(index).services"))\
            \(page.longest(omits))
            """
    }

    private var glossary: HTMLMarkup {
        let entries = Self.meanings.map { "<dt>\(page.say($0))</dt><dd>\(page.say($1))</dd>" as HTMLMarkup }
        return "<dl>\(entries.joined)</dl>"
    }

    static let meanings = [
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

    /// Within a script element nothing is markup but the element's own end.
    private var json: String {
        let encoder = JSONEncoder()
        encoder.outputFormatting = [.sortedKeys, .withoutEscapingSlashes]
        let data = tryOrLog { try encoder.encode(report) } ?? Data("null".utf8)
        return String(decoding: data, as: UTF8.self).replacing("<", with: "\\u003c")
    }
}
