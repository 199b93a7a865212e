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

    /// Each workload has pods, probes or both. The objective is for `shop`, and judges two days, of which the report shows the second.
    @Test(arguments: 0..<60) func `no outage on page 2 is missing from its objective`(seed: UInt64) throws {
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
        let terms = AvailabilitySLO(availability: 0.95, window: .seconds(60 * Self.minutes))
        let history = AvailabilityHistory(
            cluster: "c",
            watch: watch,
            probes: probes,
            runs: [],
            now: Self.at(Self.minutes)
        )
        let report = history.report(
            on: ReportPeriod(Self.range(1440..<Self.minutes), name: "day", zone: .gmt),
            objectives: [WorkloadSLO(name: "shop/*", objective: terms) { $0.namespace == "shop" }]
        )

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
        let lastDay = Double(60 * contracted.values.reduce(0) { $0 + $1.count { $0 >= 1440 } })
        let rate = try #require(objective.felt.burnRates?.first { $0.seconds == 86_400 }).rate
        #expect(abs(rate - lastDay / (3 * 86_400 * 0.05)) < 1e-6)
        let promise = WorkloadSLO(name: "shop/*", objective: terms) { $0.namespace == "shop" }
        #expect(history.recentBurnRate(of: promise, over: .seconds(86_400))?.spent.seconds == lastDay)
        #expect(objective.outcome.met == (objective.outcome.secondsSpent <= objective.outcome.secondsAllowed))
    }
}
