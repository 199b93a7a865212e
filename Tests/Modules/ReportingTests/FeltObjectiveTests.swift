import Availability
import ClusterModel
import Foundation
import TestSupport
import Testing

@testable import Reporting

struct FeltObjectiveTests {
    private static let minutes = 2 * 1440
    private static func at(_ minute: Int) -> Instant { MonthFixture.period.interval.start + .seconds(60 * minute) }
    private static func range(_ minutes: Range<Int>) -> TimeRange {
        TimeRange(from: at(minutes.lowerBound), to: at(minutes.upperBound))
    }

    /// Returns the stretches of equal state, for the minutes that are down.
    private static func stretches(_ down: Set<Int>) -> [(minutes: Range<Int>, isUp: Bool)] {
        let starts = (0..<minutes).filter { $0 == 0 || down.contains($0) != down.contains($0 - 1) }
        return zip(starts, starts.dropFirst() + [minutes]).map { ($0..<$1, !down.contains($0)) }
    }

    /// The objective is for `shop`, and judges two days. The report shows the second.
    private let promise = WorkloadSLO(
        name: "shop/*",
        objective: AvailabilitySLO(availability: 0.95, window: .seconds(60 * minutes))
    ) { $0.namespace == "shop" }
    private let lastDay = ReportPeriod(range(1440..<minutes), name: "day", zone: .gmt)

    /// Each workload has pods, probes or both.
    private func randomHistory(seed: UInt64) -> (history: AvailabilityHistory, downMinutes: [String: Set<Int>]) {
        var random = SplitMix(seed: seed)
        var (watch, probes, downMinutes) = (RecordedClusterHealth(), [ProbeMeasurements](), [String: Set<Int>]())
        func outages(of name: String) -> [(minutes: Range<Int>, isUp: Bool)] {
            let starts = (0..<Int.random(in: 0...4, using: &random)).map { _ in
                Int.random(in: 1..<Self.minutes - 300, using: &random)
            }
            let down = Set(starts.flatMap { $0..<$0 + Int.random(in: 2...280, using: &random) })
            downMinutes[name, default: []].formUnion(down)
            return Self.stretches(down)
        }
        watch.observedPeriods = [Self.range(0..<Self.minutes)]
        for id in [WorkloadID.deployment("a"), .deployment("b"), .deployment("c"), .deployment("dns", in: "system")] {
            let probeCount = Int.random(in: 0...2, using: &random)
            if probeCount == 0 || Bool.random(using: &random) {
                let points = outages(of: id.qualifiedName).map {
                    HealthTimeline.DataPoint(at: Self.at($0.minutes.lowerBound), healthy: $0.isUp ? 1 : 0, wanted: 1)
                }
                watch.workloads[id] = HealthTimeline(points)
            }
            for number in 0..<probeCount {
                let periods = outages(of: id.qualifiedName).map {
                    ProbeStatusPeriod(
                        start: Self.at($0.minutes.lowerBound),
                        end: Self.at($0.minutes.upperBound),
                        isUp: $0.isUp,
                        sinceLastSuccess: .zero
                    )
                }
                probes.append(
                    ProbeMeasurements(
                        ProbeID(workload: id.qualifiedName, name: "\(number)", source: "http", interval: .seconds(1)),
                        sources: [periods]
                    )
                )
            }
        }
        var note = OutageNoteEntry(
            id: "n",
            at: Self.at(0),
            author: "kim",
            on: Self.range(1400..<1900),
            workloads: ["shop/a"]
        )
        note.excluded = true
        watch.notes = [note]
        let history = AvailabilityHistory(
            cluster: "c",
            watch: watch,
            probes: probes,
            runs: [],
            now: Self.at(Self.minutes)
        )
        return (history, downMinutes)
    }

    @Test(arguments: 0..<60) func `no outage on page 2 is missing from its objective`(seed: UInt64) throws {
        let (history, downMinutes) = randomHistory(seed: seed)
        let report = history.report(on: lastDay, objectives: [promise])
        let (objective, page) = (report.objectives[0], try #require(report.contracted))
        let contracted = downMinutes.filter { $0.key.hasPrefix("shop/") }
        let spent = Dictionary(
            uniqueKeysWithValues: objective.felt.measured.workloads.map { ($0.workload, $0.secondsSpent) }
        )
        #expect(spent == contracted.mapValues { Double(60 * $0.count) })
        let listed = page.incidents.flatMap(\.downtimes).reduce(0) { $0 + $1.seconds - $1.secondsExcluded }
        #expect(listed + objective.felt.secondsSpentBefore == objective.outcome.secondsSpent)
        let anyDown = Double(60 * Set(contracted.values.joined()).count { $0 >= 1440 })
        #expect(page.overall.measured.secondsDown == anyDown && page.incidents.map(\.seconds).reduce(0, +) == anyDown)
        let downLastDay = Double(60 * contracted.values.reduce(0) { $0 + $1.count { $0 >= 1440 } })
        let rate = try #require(objective.felt.burnRates?.first { $0.seconds == 86_400 }).rate
        #expect(abs(rate - downLastDay / (3 * 86_400 * 0.05)) < 1e-6)
        #expect(history.recentBurnRate(of: promise, over: .seconds(86_400))?.spent.seconds == downLastDay)
        #expect(objective.outcome.met == (objective.outcome.secondsSpent <= objective.outcome.secondsAllowed))
    }

    @Test(arguments: 0..<20, [true, false])
    func `no page or screen has two figures for one workload`(seed: UInt64, hasObjective: Bool) throws {
        let (history, downMinutes) = randomHistory(seed: seed)
        let report = history.report(on: lastDay, objectives: hasObjective ? [promise] : [])
        let expected = downMinutes.mapValues { Double(60 * $0.count { $0 >= 1440 }) }.filter { $0.value > 0 }
        let rows = report.affectedWorkloads.map(\.row)
        #expect(Dictionary(uniqueKeysWithValues: rows.map { ($0.workload, $0.figures.secondsDown) }) == expected)
        let listed = report.incidents.flatMap(\.downtimes).map { ($0.affected, $0.seconds) }
        #expect(Dictionary(listed, uniquingKeysWith: +) == expected)
        #expect(rows.allSatisfy { abs(($0.figures.availability ?? 0) + $0.figures.secondsDown / 86_400 - 1) < 1e-9 })
        #expect(report.objectives.allSatisfy { $0.felt.spending?.last?.secondsSpent ?? 0 == $0.outcome.secondsSpent })
        #expect(pages(of: report) == pages(of: try halvingFiguresOfSingleSources(in: report)))
    }

    private func pages(of report: AvailabilityReport) -> [String] {
        let html = ReportLanguage.allCases.map { HTMLReportPage.render(report, language: $0) }
        return html.map { $0.components(separatedBy: "<script type=\"application/json\"")[0] } + [
            TextReportRenderer.render(report, width: 200, color: false),
            MarkdownReportRenderer.render(report, language: .en),
        ]
    }

    /// Changes each figure that counts only Ready pods, or only one probe. A page that shows one changes with it.
    private func halvingFiguresOfSingleSources(in report: AvailabilityReport) throws -> AvailabilityReport {
        let prefixes = ["secondsDown", "secondsSpent", "secondsLeft", "availability", "spentShare", "mttr", "mtbf"]
        func halved(_ value: Any, key: String) -> Any {
            if key == "felt" { return value }
            if let list = value as? [Any] { return list.map { halved($0, key: key) } }
            if let object = value as? [String: Any] {
                return Dictionary(uniqueKeysWithValues: object.map { ($0, halved($1, key: $0)) })
            }
            guard prefixes.contains(where: key.hasPrefix), let number = value as? NSNumber else { return value }
            return number.doubleValue / 2
        }
        var json = try #require(JSONSerialization.jsonObject(with: JSONEncoder().encode(report)) as? [String: Any])
        for key in ["workloads", "probes", "totals", "objectives"] {
            json[key] = json[key].map { halved($0, key: key) }
        }
        return try JSONDecoder().decode(AvailabilityReport.self, from: JSONSerialization.data(withJSONObject: json))
    }
}
