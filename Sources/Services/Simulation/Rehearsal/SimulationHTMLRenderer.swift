import ClusterModel
import Foundation
package import Reporting
import Rollout

/// A rehearsal as one HTML file that needs nothing else: no network, no script.
package struct SimulationHTMLRenderer {
    private let words: SimulationTextRenderer
    private let lengths: [Double]
    private let worst: (night: SimulatedRun, record: SimulatedRunBackend.JournalContents)
    private let rehearsal: PlanSimulator
    private let page: HTMLPageContext

    private var report: SimulationReport { words.report }

    /// - Parameter words: the same rehearsal as text.
    package init(
        _ words: SimulationTextRenderer,
        _ nights: [SimulatedRun],
        of rehearsal: PlanSimulator,
        language: ReportLanguage = .en
    ) {
        (self.words, self.rehearsal) = (words, rehearsal)
        lengths = nights.compactMap(\.length).sorted()
        worst = rehearsal.night(Self.worst(of: nights))
        // Clocks begin with the night, so that they tell how long it has lasted.
        let start = Int(SimulatedCluster.start.milliseconds / 1000 % 86_400)
        page = HTMLPageContext(language, zone: TimeZone(secondsFromGMT: -start) ?? .gmt)
    }

    /// The one that takes longest; one that does not finish is worse than all that do.
    private static func worst(of nights: [SimulatedRun]) -> Int {
        nights.max { left, right in
            (left.length ?? .infinity, left.outage, -left.number) < (
                right.length ?? .infinity, right.outage, -right.number
            )
        }?.number ?? 1
    }

    package var text: String {
        let title = page.tell("Rehearsal of \(report.nodes.counted("node"))")
        return page.document(
            title: title,
            heading: "\(title)",
            header: """
                <p class="soft">\(page.name(words.plan)) · \(page.tell(report.nights.counted("simulated run")))</p>
                """,
            main: """
                \(tiles)\(page.section("When the last node is back", RunDurationHistogram(lengths, report.window, page).markup))\
                \(page.section("The worst run", worstNight))\(page.section("Who notices", users))\
                \(page.section("If another node fails", lines(words.deaths)))\
                \(page.section("If the update is bad for every node", lines(words.badUpdate)))\
                \(page.section("What would help", changes))
                """,
            footer: "\(page.say("This is a simulation.")) \(assumptions)"
        )
    }

    /// What the times and the faults were taken from.
    private var assumptions: HTMLMarkup {
        let halves = words.assumptions.components(separatedBy: " Faults: ")
        guard halves.count == 2 else { return "\(page.tell(words.assumptions))" }
        let faults = halves[1].dropLast().components(separatedBy: ", ").map(page.tell)
        return "\(page.tell(halves[0])) \(page.say("Faults")): \(page.name(faults.joined(separator: ", ")))"
    }

    private func share(_ share: Double) -> HTMLMarkup { "\(page.tell(SimulationTextRenderer.percent(share)))" }

    private func length(_ seconds: Double?) -> HTMLMarkup {
        "\(seconds.map { page.tell(SimulationTextRenderer.length($0)) } ?? "—")"
    }

    private var tiles: HTMLMarkup {
        let window: HTMLMarkup = report.window.map { page.say("within …", length($0)) } ?? "\(page.say("without help"))"
        return page.tiles([
            ("Runs that finish", share(report.fits), window), ("Half take up to", length(report.median), ""),
            ("Nine in ten take up to", length(report.ninetieth), ""),
            ("Runs that wait for you", share(report.halted), "\(page.tell(report.reason ?? ""))"),
        ])
    }

    private var worstNight: HTMLMarkup {
        let night = worst.night
        let end: HTMLMarkup =
            switch night.end {
            case .done: page.say("All nodes are back after ….", length(night.length))
            case .halted(let reason): page.say("The run stops and waits for you: …", "\(page.tell(reason))")
            case .stuck: "\(page.say("The run waits without end."))"
            }
        let record = worst.record
        let entry = AvailabilityHistory.RunEntry(
            run: record.run,
            plan: rehearsal.plan,
            events: record.events,
            samples: record.samples
        )
        let run = RunReportBuilder(entry, now: record.events.last?.at ?? SimulatedCluster.start).period(in: .gmt).runs
            .first
        return """
            <p>\(end)</p>\(run.map { GanttChart(run: $0, page: page).markup } ?? "")\
            <p class="soft small" translate="no">\(words.command) --show-run \(night.number)</p>
            """
    }

    /// Sentences of the text, without its headline.
    private func lines(_ lines: [String]) -> HTMLMarkup {
        lines.dropFirst().map { "<p>\(page.tell($0.trimmingCharacters(in: .whitespaces)))</p>" as HTMLMarkup }.joined
    }

    private var users: HTMLMarkup {
        if report.workloads.isEmpty { return "<p>\(page.say("No workload was down in any run."))</p>" }
        let rows = report.workloads.map { entry -> HTMLMarkup in
            """
            <th scope="row" class="l" translate="no">\(entry.workload)</th><td>\(share(entry.share))</td>\
            <td>\(length(entry.worst))</td><td>\(entry.night)</td>
            """
        }
        return page.table("Who notices", ["Workload", "Down in so many runs", "Longest", "Number"], rows)
    }

    private var changes: HTMLMarkup {
        if report.changes.isEmpty { return "" }
        let rows = words.withPresent.map { change -> HTMLMarkup in
            """
            <th scope="row" class="l">\(page.tell(change.change))</th><td>\(share(change.fits))</td>\
            <td>\(length(change.ninetieth))</td>
            """
        }
        return page.table("What would help", ["With", "Runs that finish", "Nine in ten take up to"], rows)
    }
}

extension SimulatedRun {
    /// Seconds in which workloads had no Ready pod, all together.
    fileprivate var outage: Double { outages.reduce(0) { $0 + $1.seconds } }
}
