import Availability
import ClusterModel
import TestSupport
import Testing

struct ObservationSourceTests {
    /// Simulates a watcher that is restarted, loses the API, and writes only changes. Its record must match the truth
    /// for exactly the seconds that it observed.
    @Test(arguments: 0..<300) func `interrupted watching counts each observed second exactly once`(seed: UInt64) {
        var random = SplitMix(seed: seed)
        let truth = (0..<200).map { _ in random.below(6) }.map { $0 == 0 ? 0 : 1 }
        let spans = (0..<random.below(6)).map { _ in RandomObservations.interval(&random) }
        var written: [HealthTimeline.DataPoint] = []
        var last: Int?
        for second in Int64(0)..<200 where spans.contains(where: { $0.contains(second) }) {
            guard truth[Int(second)] != last else { continue }
            last = truth[Int(second)]
            written.append(step(second, truth[Int(second)], 1))
        }
        let seen = HealthTimeline(written).restricted(to: spans.map { span($0.lowerBound, $0.upperBound) })
        let observed = (0..<200).filter { second in spans.contains { $0.contains(Int64(second)) } }
        let window = span(0, 200)
        #expect(seen.observedPeriods(in: window).duration == .seconds(observed.count))
        #expect(seen.downPeriods(in: window).duration == .seconds(observed.count { truth[$0] == 0 }))
        #expect(HealthTimeline.merged([seen, seen]).downPeriods(in: window) == seen.downPeriods(in: window))
    }

    @Test func `with two observers the newest value wins, and one fills the gap of the other`() {
        let run = HealthTimeline([step(10, 1, 1), step(20, 0, 1), step(30, 0, 1, observed: false)])
        let watch = HealthTimeline([step(0, 1, 1), step(22, 0, 1), step(40, 1, 1)])
        let both = HealthTimeline.merged([run, watch])
        #expect(both.downPeriods(in: span(0, 100)) == [span(20, 40)])
        #expect(both.unobservedPeriods(in: span(0, 100)).isEmpty)
    }

    @Test func `a slightly delayed observer does not duplicate an outage`() {
        let watch = HealthTimeline([step(0, 2, 2), step(100, 0, 2), step(400, 2, 2)])
        let run = HealthTimeline([step(50, 2, 2), step(101, 1, 2), step(102, 0, 2), step(401, 2, 2)])
        #expect(
            HealthTimeline.mergedWithoutFalseRecoveries([watch, run]).downPeriods(in: span(0, 500)) == [span(100, 400)]
        )
    }

    @Test func `a short recovery counts if all observers have seen it, and a longer one always counts`() {
        let short = HealthTimeline([step(0, 2, 2), step(100, 0, 2), step(101, 1, 2), step(102, 0, 2), step(110, 2, 2)])
        let later = HealthTimeline([step(200, 2, 2)])
        let once = HealthTimeline.mergedWithoutFalseRecoveries([short, later])
        #expect(once.downPeriods(in: span(0, 500)) == [span(100, 101), span(102, 110)])
        let both = HealthTimeline.mergedWithoutFalseRecoveries([short, short])
        #expect(both.downPeriods(in: span(0, 500)) == [span(100, 101), span(102, 110)])
        let long = HealthTimeline([step(0, 2, 2), step(100, 0, 2), step(103, 1, 2), step(106, 0, 2), step(110, 2, 2)])
        let twice = HealthTimeline.mergedWithoutFalseRecoveries([long, long])
        #expect(twice.downPeriods(in: span(0, 500)) == [span(100, 103), span(106, 110)])
    }

    @Test func `in the shared record of two observers, a short recovery counts only if it is there twice`() {
        let outage = [step(0, 2, 2), step(100, 0, 2), step(101, 1, 2), step(102, 0, 2), step(110, 2, 2)]
        let second = HealthTimeline.DataPoint(at: outage[2].at + .milliseconds(20), healthy: 1, wanted: 2)
        func downPeriods(_ points: [HealthTimeline.DataPoint]) -> [TimeRange] {
            HealthTimeline(points).withoutFalseRecoveries(in: [span(0, 500)]).downPeriods(in: span(0, 500))
        }
        #expect(downPeriods(outage) == [span(100, 110)])
        #expect(downPeriods(outage + [second]) == [span(100, 101), span(102, 110)])
    }

    @Test func `without observations the timeline is empty`() {
        #expect(HealthTimeline.merged([]).dataPoints.isEmpty)
        #expect(HealthTimeline([]).restricted(to: [span(0, 10)]).dataPoints.isEmpty)
    }

    @Test func `a node that returns counts as down while absent, and a removed node does not`() {
        let replaced = HealthTimeline([step(0, 1, 1), step(10, 0, 0), step(50, 1, 1), step(80, 0, 0)])
            .withAbsenceAsDowntime
        #expect(replaced.downPeriods(in: span(0, 100)) == [span(10, 50)])
    }

    @Test func `the detection delay of an outage is the observation gap before it`() {
        let timeline = HealthTimeline([
            step(0, 1, 1), step(10, 0, 1), step(20, 1, 1), step(30, 1, 1, observed: false), step(45, 0, 1),
        ])
        #expect(timeline.detectionDelays(in: span(0, 100)) == [.zero, .seconds(15)])
        #expect(HealthTimeline([step(0, 0, 1)]).detectionDelays(in: span(0, 100)).isEmpty)
    }
}

struct ErrorBudgetTests {
    private static let own = [step(0, 1, 1), step(100, 0, 1), step(104, 1, 1), step(500, 0, 1), step(501, 1, 1)]
    private static let tally = AvailabilityTotals(
        own: HealthTimeline(own),
        window: span(0, 1000),
        maintenance: [span(90, 110)]
    )

    @Test func `an objective allows its share of the whole window, however much of it was observed`() {
        let objective = AvailabilitySLO(availability: 0.99, window: .seconds(1000))
        let budget = ErrorBudget(objective, Self.tally, over: .seconds(1000))
        #expect(budget.allowed.milliseconds == 10_000 || budget.allowed.milliseconds == 9999)
        #expect(budget.spent == .seconds(5))
        #expect(budget.isMet)
        #expect((budget.spentShare ?? 0) > 0.4999 && (budget.spentShare ?? 0) < 0.5001)
    }

    @Test func `an objective may exclude maintenance from the downtime and from the measured time`() {
        let objective = AvailabilitySLO(availability: 0.999, window: .seconds(1000), countsPlanned: false)
        let budget = ErrorBudget(objective, Self.tally, over: .seconds(1000))
        #expect(budget.spent == .seconds(1))
        #expect(!budget.isMet)
        #expect(budget.remaining < .zero)
    }

    @Test func `the error budget is unspent if nothing was observed`() {
        let objective = AvailabilitySLO(availability: 0.999, window: .seconds(1000))
        let budget = ErrorBudget(objective, AvailabilityTotals(), over: .seconds(1000))
        #expect(budget.spentShare == 0)
        #expect(ErrorBudget(objective, AvailabilityTotals(), over: .zero).spentShare == nil)
        #expect(budget.isMet)
    }
}
