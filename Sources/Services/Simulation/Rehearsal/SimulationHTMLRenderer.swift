import ClusterModel
import Foundation
package import Reporting
import Rollout

/// Renders the results of `evenkeel rehearse` as one HTML file that needs no network and no script.
package struct SimulationHTMLRenderer {
    private let textReport: SimulationTextRenderer
    private let durations: [Double]
    private let worst: (night: SimulatedRun, record: SimulatedRunBackend.JournalContents)
    private let simulator: PlanSimulator
    private let page: HTMLPageFormatter

    private var report: SimulationReport { textReport.report }

    /// Prepares the page. `textReport` renders the same results as text.
    package init(
        _ textReport: SimulationTextRenderer,
        _ runs: [SimulatedRun],
        of simulator: PlanSimulator,
        language: ReportLanguage = .en
    ) {
        (self.textReport, self.simulator) = (textReport, simulator)
        durations = runs.compactMap(\.duration).sorted()
        worst = simulator.simulateRun(Self.slowestRunNumber(in: runs))
        // Choose a time zone in which the simulation starts at midnight. Then 01:30 in the report means 90 minutes
        // after the start.
        let start = Int(SimulatedCluster.start.milliseconds / 1000 % 86_400)
        page = HTMLPageFormatter(language, zone: TimeZone(secondsFromGMT: -start) ?? .gmt)
    }

    /// Returns the number of the slowest simulated run. An unfinished run counts as the slowest.
    private static func slowestRunNumber(in runs: [SimulatedRun]) -> Int {
        runs.max { left, right in
            (left.duration ?? .infinity, left.totalDowntime, -left.number) < (
                right.duration ?? .infinity, right.totalDowntime, -right.number
            )
        }?.number ?? 1
    }

    package var text: String {
        let title = page.translate("Rehearsal of \(report.nodes, "node")")
        return page.document(
            title: title,
            heading: "\(title)",
            header: """
                <p class="soft">\(page.untranslated(textReport.planPath)) · \(page.translate("\(report.runs, "simulated run")"))</p>
                """,
            main: """
                \(tiles)\(page.section("Time until the last node is back", RunDurationHistogram(durations, report.window, page).markup))\
                \(page.section("Worst run", worstRun))\(page.section("Affected workloads", affectedWorkloads))\
                \(page.section("If another node fails", paragraphs(textReport.nodeFailureResults + textReport.outagesByNodeFailures)))\
                \(page.section("If the update breaks every node", paragraphs([textReport.badUpdateResult])))\
                \(page.section("Suggested improvements", changes))
                """,
            footer:
                "\(page.localize("This is a simulation.")) \(page.untranslated(page.translate(textReport.assumptions)))"
        )
    }

    private func share(_ share: Double) -> HTMLMarkup { "\(page.translate(SimulationTextRenderer.percent(share)))" }

    private func length(_ seconds: Double?) -> HTMLMarkup {
        "\(seconds.map { page.language.duration(SimulationTextRenderer.duration($0)) } ?? "—")"
    }

    private var tiles: HTMLMarkup {
        let window: HTMLMarkup =
            report.window.map { page.localize("within …", length($0)) } ?? "\(page.localize("unattended"))"
        return page.tiles([
            ("Runs that finish", share(report.fits), window), ("Median duration", length(report.median), ""),
            ("90th percentile", length(report.p90), ""),
            ("Runs needing attention", share(report.halted), "\(page.translate(report.reason ?? ""))"),
        ])
    }

    private var worstRun: HTMLMarkup {
        let simulatedRun = worst.night
        let end: HTMLMarkup =
            switch simulatedRun.end {
            case .done: page.localize("All nodes are back after ….", length(simulatedRun.duration))
            case .halted(let reason): page.localize("The run halts and needs attention: …", "\(page.translate(reason))")
            case .stuck: "\(page.localize("The run waits indefinitely."))"
            }
        let record = worst.record
        let entry = AvailabilityHistory.RunLoadedFromJournal(
            run: record.run,
            plan: simulator.plan,
            events: record.events,
            samples: record.samples
        )
        let run = RunReportBuilder(entry, now: record.events.last?.at ?? SimulatedCluster.start).availabilityReport(
            in: .gmt
        ).runs
            .first
        return """
            <p>\(end)</p>\(run.map { GanttChart(run: $0, page: page).markup } ?? "")\
            <p class="soft small" translate="no">\(textReport.command) --show-run \(simulatedRun.number)</p>
            """
    }

    private func paragraphs(_ messages: [LocalizableMessage?]) -> HTMLMarkup {
        messages.compactMap(\.self).map { "<p>\(page.translate($0))</p>" as HTMLMarkup }.joined
    }

    private var affectedWorkloads: HTMLMarkup {
        if report.workloads.isEmpty { return "<p>\(page.localize("No workload was down in any run."))</p>" }
        let rows = report.workloads.map { entry -> HTMLMarkup in
            """
            <th scope="row" class="l" translate="no">\(entry.workload)</th><td>\(share(entry.share))</td>\
            <td>\(length(entry.worst))</td><td>\(entry.worstRun)</td>
            """
        }
        return page.table("Affected workloads", ["Workload", "Runs with downtime", "Longest", "Number"], rows)
    }

    private var changes: HTMLMarkup {
        if report.changes.isEmpty { return "" }
        let rows = textReport.changesWithBaseline.map { change -> HTMLMarkup in
            """
            <th scope="row" class="l">\(page.translate(change.change))</th><td>\(share(change.finishRate))</td>\
            <td>\(length(change.p90))</td>
            """
        }
        return page.table("Suggested improvements", ["With", "Runs that finish", "90th percentile"], rows)
    }
}

extension SimulatedRun {
    /// The total seconds in which workloads had no Ready pod.
    fileprivate var totalDowntime: Double { outages.reduce(0) { $0 + $1.seconds } }
}
