import Availability
import Testing

struct HealthTimelineTests {
    /// The health steps of a workload, and the expected figures for the seconds 0 to 100.
    struct TimelineCase: CustomTestStringConvertible, Sendable {
        let testDescription: String
        let steps: [HealthStep]
        let down, below, gaps: [TimeRange]

        /// `below` defaults to `down`, because a workload that is down also has fewer pods than it wants.
        init(
            _ name: String,
            _ steps: HealthStep...,
            down: TimeRange? = nil,
            below: TimeRange? = nil,
            gap: TimeRange? = nil
        ) {
            (testDescription, self.steps) = (name, steps)
            (self.down, self.below) = ([down].compactMap(\.self), [below ?? down].compactMap(\.self))
            gaps = [gap].compactMap(\.self)
        }
    }

    static let cases: [TimelineCase] = [
        TimelineCase("nothing is known", gap: span(0, 100)),
        TimelineCase("all is well", step(0, 3, 3)),
        TimelineCase("one of three is away", step(0, 3, 3), step(10, 2, 3), step(30, 3, 3), below: span(10, 30)),
        TimelineCase("the only pod moves", step(0, 1, 1), step(10, 0, 1), step(15, 1, 1), down: span(10, 15)),
        TimelineCase("none is wanted, so none is missed", step(0, 1, 1), step(10, 0, 0)),
        TimelineCase(
            "numbers change",
            step(0, 2, 3),
            step(10, 1, 3),
            step(20, 1, 2),
            step(30, 2, 2),
            below: span(0, 30)
        ),
        TimelineCase("a gap", step(0, 0, 1), gapStart(20), step(60, 1, 1), down: span(0, 20), gap: span(20, 60)),
        TimelineCase("the time before the first step is a gap", step(40, 1, 1), gap: span(0, 40)),
        TimelineCase("what reaches beyond the window is cut", step(-50, 0, 1), step(200, 1, 1), down: span(0, 100)),
        TimelineCase("two at once", step(0, 0, 1), step(0, 1, 1), step(50, 1, 1), step(50, 0, 1), down: span(50, 100)),
        TimelineCase("steps in any order", step(60, 1, 1), step(0, 1, 1), step(50, 0, 1), down: span(50, 60)),
        TimelineCase("nobody ever looked", gapStart(0), gap: span(0, 100)),
    ]

    @Test(arguments: cases) func `a timeline distinguishes down, degraded and unobserved time`(example: TimelineCase) {
        let timeline = HealthTimeline(example.steps)
        #expect(timeline.downPeriods(in: span(0, 100)) == example.down)
        #expect(timeline.belowWanted(in: span(0, 100)) == example.below)
        #expect(timeline.unobservedPeriods(in: span(0, 100)) == example.gaps)
    }

    @Test func `an empty window holds nothing`() {
        let timeline = HealthTimeline([step(0, 0, 1)])
        #expect(timeline.downPeriods(in: span(10, 10)).isEmpty)
        #expect(timeline.unobservedPeriods(in: span(10, 5)).isEmpty)
        #expect(AvailabilityTotals(own: timeline, window: span(10, 10), maintenance: []).availability == nil)
    }
}

/// The window is seconds 0 to 100. Only the seconds 0 to 20 and 30 to 90 were observed.
struct PresenceTests {
    @Test(arguments: [
        ("all the time", [step(-10, 1, 1)], span(0, 100)),
        ("it came while somebody looked", [step(40, 1, 1)], span(40, 100)),
        ("it came while nobody looked", [step(30, 1, 1)], span(20, 100)),
        ("it left", [step(-10, 1, 1), step(50, 0, 0)], span(0, 50)),
        ("it left while nobody looked", [step(0, 1, 1), step(20, 1, 1, observed: false), step(30, 0, 0)], span(0, 30)),
        ("it was away for a while", [step(0, 1, 1), step(40, 0, 0), step(60, 0, 1)], span(0, 100)),
        ("it wanted a pod for a while", [step(0, 0, 0), step(40, 0, 1), step(60, 0, 0)], span(40, 60)),
        ("it was gone before", [step(-10, 1, 1), step(-5, 0, 0)], span(100, 100)),
        ("nobody saw it", [step(-10, 1, 1), step(-5, 1, 1, observed: false)], span(0, 100)),
    ])
    func `an object is present from its first appearance until its final removal`(
        example: String,
        steps: [HealthStep],
        expected: TimeRange
    ) {
        let looks = [span(0, 20), span(30, 90)]
        #expect(HealthTimeline(steps).possibleLifetime(in: span(0, 100), observed: looks) == expected, "\(example)")
    }
}

struct IntervalTests {
    @Test func `a union joins what overlaps or touches and drops what is empty`() {
        let union = [span(20, 30), span(0, 5), span(5, 7), span(25, 26), span(28, 40), span(50, 50), span(70, 60)].union
        #expect(union == [span(0, 7), span(20, 40)])
        #expect(union.duration == .seconds(27))
    }

    @Test(arguments: [
        (span(0, 10), span(5, 20), span(5, 10)), (span(0, 10), span(10, 20), nil),
        (span(0, 10), span(2, 3), span(2, 3)), (span(0, 10), span(30, 40), nil),
    ]) func `an intersection is the time that both intervals cover`(
        left: TimeRange,
        right: TimeRange,
        common: TimeRange?
    ) {
        #expect(left.intersection(right) == common)
        #expect(right.intersection(left) == common)
    }

    @Test func `an interval that ends before it starts has no length`() {
        #expect(span(10, 5).duration == .zero)
        #expect(span(5, 10).duration == .seconds(5))
    }
}
