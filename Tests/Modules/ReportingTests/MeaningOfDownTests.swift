import Availability
import ClusterModel
import Foundation
import TestSupport
import Testing

@testable import Reporting

struct MeaningOfDownTests {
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
            uniqueKeysWithValues: objective.measured.workloads.map { ($0.workload, $0.secondsSpent) }
        )
        #expect(spent == contracted.mapValues { Double(60 * $0.count) })
        let listed = page.incidents.flatMap(\.downtimes).reduce(0) { $0 + $1.seconds - $1.secondsExcluded }
        #expect(listed + objective.secondsSpentBefore == objective.outcome.secondsSpent)
        let anyDown = Double(60 * Set(contracted.values.joined()).count { $0 >= 1440 })
        #expect(page.overall.measured.secondsDown == anyDown && page.incidents.map(\.seconds).reduce(0, +) == anyDown)
        let downLastDay = Double(60 * contracted.values.reduce(0) { $0 + $1.count { $0 >= 1440 } })
        let rate = try #require(objective.burnRates.first { $0.seconds == 86_400 }).rate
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
        #expect(report.objectives.allSatisfy { $0.spending.last?.secondsSpent ?? 0 == $0.outcome.secondsSpent })
    }

    @Test(arguments: 0..<60)
    func `every format has the same downtime and the same verdict`(seed: UInt64) throws {
        let (history, downMinutes) = randomHistory(seed: seed)
        let month = ReportPeriod(Self.range(0..<Self.minutes), name: "month", zone: .gmt)
        let report = history.report(on: month, objectives: [promise])
        let contracted = downMinutes.filter { $0.key.hasPrefix("shop/") }
        let measured = Double(60 * contracted.values.reduce(0) { $0 + $1.count })
        let spent = report.objectives[0].outcome.secondsSpent
        #expect(report.objectives[0].measured.secondsSpent == measured && spent <= measured)
        // Excluded time is no part of the month.
        let isMet = spent <= (Double(3 * 60 * Self.minutes) - (measured - spent)) * 0.05

        let json = try TestJSON(of: report.objectives[0])
        #expect(json["kept"] == .bool(isMet) && json["counted"]["secondsSpent"] == .number(spent))
        let objective = try #require(Self.rows(CSVReportTable.objectives.render(report)).first)
        #expect(objective["result"] == (isMet ? "met" : "missed") && objective.seconds == spent)
        let combined = Self.rows(CSVReportRenderer.render(report))
        let row = try #require(combined.first { $0["scope"] == "objective" })
        #expect(row["kept"] == (isMet ? "kept" : "not kept") && row.seconds == spent)
        let metrics = OpenMetricsReportRenderer.render(report).split(separator: "\n")
        func metric(_ name: String, _ label: String) -> Double {
            metrics.filter { $0.hasPrefix(name + "{") && $0.contains(label) }
                .reduce(0) { $0 + (Double($1.split(separator: " ").last ?? "") ?? .nan) }
        }
        #expect(metric("evenkeel_objective_met", "applied") == (isMet ? 1 : 0))
        #expect(metric("evenkeel_objective_spent_seconds", "applied") == spent)
        let document = Document(report, language: .en)
        let screen = Document(report, forTerminalOf: 200).text(width: 200, color: false)
        for page in [screen, document.markdown, document.html] {
            #expect(
                page.contains(/[Tt]he target was met/) == isMet && page.contains(/target was (MISSED|missed)/) != isMet
            )
        }

        let workloads = Self.rows(CSVReportTable.workloads.render(report))
        let outages = Self.rows(CSVReportTable.outages.render(report))
        for (name, minutes) in downMinutes {
            let seconds = Double(60 * minutes.count)
            #expect(report.workloads.first { $0.workload == name }?.figures.secondsDown == seconds)
            #expect(workloads.first { $0["workload"] == name }?.seconds == seconds)
            #expect(outages.filter { $0["affected"] == name }.reduce(0) { $0 + $1.seconds } == seconds)
            #expect(combined.first { $0["scope"] == "workload" && $0["name"] == name }?.seconds == seconds)
            let label = "workload=\"\(name.split(separator: "/")[1])\""
            #expect(metric("evenkeel_workload_down_seconds", label) == seconds)
        }
    }

    @Test func `an outage at the end of January does not count in February`() throws {
        let months = try ["2026-01", "2026-02"].map { try #require(ReportPeriod(month: $0, zone: .gmt)) }
        let (start, border, end) = (months[0].interval.start, months[0].interval.end, months[1].interval.end)
        let points = [(start, 1), (border + .seconds(-7200), 0), (border + .seconds(-3600), 1)].map {
            HealthTimeline.DataPoint(at: $0, healthy: $1, wanted: 1)
        }
        var watch = RecordedClusterHealth([.web: HealthTimeline(points)])
        watch.observedPeriods = [TimeRange(from: start, to: end)]
        let history = AvailabilityHistory(cluster: "c", watch: watch, runs: [], now: end)
        let objective = WorkloadSLO("shop", 0.999, over: 30 * 86_400)
        #expect(months.map { history.report(on: $0, objectives: [objective]).objectives[0].isMet } == [false, true])
    }

    /// No cell of these reports has a comma.
    private static func rows(_ table: String) -> [[String: String]] {
        let lines = table.split(separator: "\r\n").map { $0.components(separatedBy: ",") }
        return lines.dropFirst().map { Dictionary(uniqueKeysWithValues: zip(lines[0], $0)) }
    }
}

extension [String: String] {
    fileprivate var seconds: Double { Double(self["seconds_down"] ?? "") ?? .nan }
}
