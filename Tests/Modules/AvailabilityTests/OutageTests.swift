import Availability
import Testing

struct OutageTests {
    private static let cases: [(String, [HealthStep], [Outage])] = [
        (
            "twice", [step(0, 1, 1), step(10, 0, 1), step(14, 1, 1), step(50, 0, 1), step(60, 1, 1)],
            [outage(10, 14, 4), outage(50, 60, 10)]
        ),
        ("scaled up, then to zero", [step(0, 0, 1), step(10, 0, 2), step(20, 0, 0)], [outage(0, 20, 20)]),
        ("a gap within it", [step(0, 0, 1), gapStart(10), step(30, 0, 1), step(35, 1, 1)], [outage(0, 35, 15)]),
        ("a gap hides its end", [step(0, 0, 1), gapStart(10), step(30, 1, 1)], [outage(0, 10, 10)]),
        ("it goes on", [step(90, 0, 1)], [outage(90, 100, 10, isOver: false)]),
        ("it is not seen to end", [step(5, 0, 1), gapStart(10)], [outage(5, 10, 5, isOver: false)]),
        ("outside of the window", [step(-20, 0, 1), step(-10, 1, 1), step(110, 0, 1)], []),
    ]

    @Test(arguments: cases)
    func `an outage lasts from down to up`(name: String, steps: [HealthStep], outages: [Outage]) {
        #expect(HealthTimeline(steps).outages(in: span(0, 100)) == outages)
    }

    @Test func `the repair time of an outage belongs to the window in which the outage ended`() throws {
        let timeline = HealthTimeline([step(0, 1, 1), step(90, 0, 1), step(130, 1, 1)])
        let first = try #require(timeline.outages(in: span(0, 100)).first)
        #expect(first.downtime == .seconds(10) && first.isOver && first.repairTime == nil)
        let second = try #require(timeline.outages(in: span(100, 200)).first)
        #expect(second.downtime == .seconds(30) && second.isOver && second.repairTime == .seconds(40))
        #expect(timeline.outages(in: span(80, 130)).first?.repairTime == .seconds(40))
    }

    @Test func `the mean time to repair covers all outages except ongoing ones`() {
        let over = [outage(0, 4, 4), outage(10, 20, 10), outage(30, 60, 1)]
        #expect(ReliabilityMetrics.meanTimeToRepair(over + [outage(90, 91, 1, isOver: false)]) == .seconds(5))
        #expect(ReliabilityMetrics.meanTimeToRepair([outage(90, 91, 1, isOver: false)]) == nil)
        #expect(ReliabilityMetrics.meanTimeToRepair([]) == nil)
    }

    @Test func `the mean time between failures is measured from start to start, per object`() {
        func totals(_ outages: Outage...) -> AvailabilityTotals {
            var result = AvailabilityTotals()
            result.replaceOutages(by: outages.map { (outage: $0, isPlanned: false) })
            return result
        }
        let one = totals(outage(0, 4, 4), outage(10, 20, 10), outage(40, 60, 20))
        #expect(one.meanTimeBetweenFailures == .seconds(20))
        let all = one + totals(outage(5, 6, 1)) + totals(outage(0, 1, 1), outage(50, 51, 1))
        #expect(all.meanTimeBetweenFailures == .seconds(30))
        let tooFew = totals(outage(0, 4, 4)) + totals()
        #expect(tooFew.meanTimeBetweenFailures == nil)
    }
}
