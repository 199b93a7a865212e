import Availability
import ClusterModel
import TestSupport
import Testing

/// Compares every availability figure with a naive calculation that checks each second.
struct AvailabilityTotalsTests {
    @Test(arguments: 0..<1000) func `the figures equal those of a count of seconds`(seed: UInt64) {
        var random = SplitMix(seed: seed)
        let own = (0...random.below(3)).map { _ in RandomObservations.observer(&random) }
        let budgets = (0..<random.below(3)).map { _ in RandomObservations.observer(&random) }
        let maintenance = (0..<random.below(4)).map { _ in RandomObservations.interval(&random) }
        let start = Int64(random.below(60))
        let window = start..<(start + 1 + Int64(random.below(60)))

        let tally = AvailabilityTotals(
            own: .merged(own.map { HealthTimeline($0) }),
            budgets: budgets.map { HealthTimeline($0) },
            window: span(window.lowerBound, window.upperBound),
            maintenance: maintenance.map { span($0.lowerBound, $0.upperBound) }
        )
        let count = NaiveAvailabilityCounter(own: own, budgets: budgets, window: window, maintenance: maintenance)

        #expect(tally.observed == .seconds(count.observed))
        #expect(tally.unobserved == .seconds(count.unobserved))
        #expect(tally.downtime == .seconds(count.outages.map(\.down).reduce(0, +)))
        #expect(tally.plannedDowntime == .seconds(count.outages.map(\.planned).reduce(0, +)))
        #expect(tally.belowBudget == .seconds(count.below))
        #expect(tally.outages == count.outages.count)
        #expect(tally.plannedOutages == count.outages.count { $0.planned == $0.down })
        #expect(tally.availability == count.availability)
        #expect(tally.meanTimeToRepair?.milliseconds == count.meanTimeToRepair())
        #expect(tally.plannedMeanTimeToRepair?.milliseconds == count.meanTimeToRepair { $0.planned == $0.down })
        #expect(tally.unplannedMeanTimeToRepair?.milliseconds == count.meanTimeToRepair { $0.planned < $0.down })
        #expect(tally.meanTimeBetweenFailures?.milliseconds == count.meanTimeBetweenFailures)
        #expect(tally.meanTimeToDetect?.milliseconds == count.meanTimeToDetect)
    }

    @Test func `the totals of two objects add up`() {
        let twice = HealthTimeline([step(0, 0, 1), step(10, 1, 1), step(50, 0, 1), step(60, 1, 1)])
        let one = AvailabilityTotals(own: twice, window: span(0, 100), maintenance: [span(45, 70)])
        let other = AvailabilityTotals(own: HealthTimeline([step(0, 1, 1)]), window: span(0, 300), maintenance: [])
        let both = one + other
        #expect(both.observed == .seconds(400))
        #expect(both.downtime == .seconds(20))
        #expect(both.plannedDowntime == .seconds(10))
        #expect(both.availability == 0.95)
        #expect(both.availabilityWithoutPlanned == 380.0 / 390)
        #expect(both.meanTimeToRepair == .seconds(10))
        #expect(both.unplannedMeanTimeToRepair == .seconds(10))
        #expect(both.meanTimeBetweenFailures == .seconds(50))
    }

    @Test(arguments: 0..<1000)
    func `the planned and unplanned seconds of two adjacent periods add up to the whole`(seed: UInt64) {
        var random = SplitMix(seed: seed)
        let own = HealthTimeline(RandomObservations.observer(&random))
        let budgets = (0..<random.below(3)).map { _ in HealthTimeline(RandomObservations.observer(&random)) }
        let maintenance = (0..<random.below(4)).map { _ in RandomObservations.interval(&random) }
            .map { span($0.lowerBound, $0.upperBound) }
        let edges = (0..<3).map { _ in Int64(random.below(130)) }.sorted()
        func tally(_ start: Int64, _ end: Int64) -> AvailabilityTotals {
            AvailabilityTotals(own: own, budgets: budgets, window: span(start, end), maintenance: maintenance)
        }
        let (first, second) = (tally(edges[0], edges[1]), tally(edges[1], edges[2]))
        let whole = tally(edges[0], edges[2])
        #expect(whole.plannedDowntime == first.plannedDowntime + second.plannedDowntime)
        #expect(whole.unplannedDowntime == first.unplannedDowntime + second.unplannedDowntime)
        #expect(whole.belowBudget == first.belowBudget + second.belowBudget)
        #expect(whole.plannedBelowBudget == first.plannedBelowBudget + second.plannedBelowBudget)
    }

    @Test func `an outage that began in maintenance is planned until the maintenance ends`() {
        let timeline = HealthTimeline([step(0, 1, 1), step(12, 0, 1), step(60, 1, 1)])
        let tally = AvailabilityTotals(own: timeline, window: span(0, 100), maintenance: [span(10, 20)])
        #expect(tally.plannedDowntime == .seconds(8))
        #expect(tally.unplannedDowntime == .seconds(40))
        #expect(tally.plannedOutages == 0 && tally.unplannedOutages == 1)
    }

    @Test func `an outage long after a planned one is unplanned from its own start on`() {
        let timeline = HealthTimeline([step(0, 1, 1), step(12, 0, 1), step(18, 1, 1), step(50, 0, 1), step(60, 1, 1)])
        let tally = AvailabilityTotals(own: timeline, window: span(0, 100), maintenance: [span(10, 20)])
        #expect(tally.unplannedDowntime == .seconds(10) && tally.unplannedOutages == 1)
    }

    @Test func `the repair of an outage that crosses a border is planned only if the whole outage is`() {
        let timeline = HealthTimeline([step(0, 1, 1), step(12, 0, 1), step(60, 1, 1)])
        let early = AvailabilityTotals(own: timeline, window: span(0, 15), maintenance: [span(10, 20)])
        #expect(early.plannedDowntime == .seconds(3) && early.plannedOutages == 1 && early.meanTimeToRepair == nil)
        let late = AvailabilityTotals(own: timeline, window: span(30, 100), maintenance: [span(10, 20)])
        #expect(late.plannedDowntime == .zero && late.unplannedDowntime == .seconds(30))
        #expect(late.plannedMeanTimeToRepair == nil && late.unplannedMeanTimeToRepair == .seconds(48))
        let excused = AvailabilityTotals(own: timeline, window: span(30, 100), maintenance: [span(10, 70)])
        #expect(excused.plannedDowntime == .seconds(30) && excused.unplannedDowntime == .zero)
        #expect(excused.plannedMeanTimeToRepair == .seconds(48) && excused.unplannedMeanTimeToRepair == nil)
    }

    @Test func `an outage that began before maintenance is not planned because of it`() {
        let timeline = HealthTimeline([step(0, 1, 1), step(5, 0, 1), step(60, 1, 1)])
        let tally = AvailabilityTotals(own: timeline, window: span(15, 100), maintenance: [span(10, 70)])
        #expect(tally.plannedDowntime == .zero && tally.unplannedDowntime == .seconds(45))
    }

    @Test func `an outage without an observed end counts as downtime, but not as a repair`() {
        let open = HealthTimeline([step(0, 1, 1), step(90, 0, 1), step(91, 0, 1, observed: false)])
        let tally = AvailabilityTotals(own: open, window: span(0, 1000), maintenance: [])
        #expect(tally.downtime == .seconds(1) && tally.outages == 1)
        #expect(tally.meanTimeToRepair == nil && tally.unplannedMeanTimeToRepair == nil)
        let repaired = HealthTimeline([step(0, 0, 1), step(40, 1, 1)])
        let both = tally + AvailabilityTotals(own: repaired, window: span(0, 1000), maintenance: [span(0, 40)])
        #expect(both.meanTimeToRepair == .seconds(40) && both.plannedMeanTimeToRepair == .seconds(40))
        #expect(both.unplannedMeanTimeToRepair == nil)
    }

    @Test func `an object that was never observed has no figures`() {
        let tally = AvailabilityTotals(own: nil, window: span(0, 100), maintenance: [])
        #expect(tally == AvailabilityTotals())
        #expect(tally.availability == nil)
        #expect(tally.meanTimeToRepair == nil)
    }
}

enum RandomObservations {
    /// The random health observations of one observer, sorted by time.
    static func observer(_ random: inout SplitMix) -> [HealthStep] {
        (0..<random.below(12)).map { _ in
            step(Int64(random.below(120)), random.below(3), random.below(4), observed: random.below(4) > 0)
        }.sorted { $0.at < $1.at }
    }

    static func interval(_ random: inout SplitMix) -> Range<Int64> {
        let start = Int64(random.below(100))
        return start..<(start + Int64(random.below(30)))
    }
}

/// The naive calculation: finds the state of each second, then sums up the seconds.
struct NaiveAvailabilityCounter {
    enum HealthState { case unknown, up, down }
    struct CountedOutage {
        var start: Int64
        var down: Int64
        var planned: Int64
        /// The total length of the outage in seconds. Nil unless it ended in the window.
        var repair: Int64?
    }

    var observed: Int64 = 0
    var unobserved: Int64 = 0
    var below: Int64 = 0
    var outages: [CountedOutage] = []
    var delays: [Int64] = []

    init(own: [[HealthStep]], budgets: [[HealthStep]], window: Range<Int64>, maintenance: [Range<Int64>]) {
        var open = false
        var plannedEnd: Int64 = 0
        var lastUp: Int64?
        // For the current outage: its total seconds, its last second, and its index in `outages`.
        var (whole, lastDown, index): (Int64, Int64, Int?) = (0, 0, nil)
        // There are no observations after second 120.
        for second in -1..<max(window.upperBound, 122) {
            let state = Self.state(own, at: second)
            let counts = window.contains(second)
            if counts {
                if state != .unknown { observed += 1 }
                if Self.isGap(own, at: second) { unobserved += 1 }
                if budgets.contains(where: { Self.isBelow($0, at: second) }) { below += 1 }
            }
            switch state {
            case .unknown: break
            case .up:
                if let index, lastDown < window.upperBound { outages[index].repair = whole }
                (open, whole, index) = (false, 0, nil)
                lastUp = second
            case .down:
                if !open { plannedEnd = Self.end(of: maintenance, at: second) }
                (whole, lastDown) = (whole + 1, second)
                if index == nil, counts {
                    index = outages.count
                    outages.append(CountedOutage(start: second, down: 0, planned: 0))
                }
                if !open, counts, let lastUp { delays.append(second - lastUp - 1) }
                open = true
                if counts {
                    outages[outages.count - 1].down += 1
                    outages[outages.count - 1].planned += second < plannedEnd ? 1 : 0
                }
            }
        }
    }

    var availability: Double? {
        let down = outages.map(\.down).reduce(0, +)
        return observed > 0 ? Double(observed - down) / Double(observed) : nil
    }
    var meanTimeBetweenFailures: Int64? { Self.mean(zip(outages, outages.dropFirst()).map { $1.start - $0.start }) }
    var meanTimeToDetect: Int64? { Self.mean(delays) }

    func meanTimeToRepair(of isMeant: (CountedOutage) -> Bool = { _ in true }) -> Int64? {
        Self.mean(outages.filter(isMeant).compactMap(\.repair))
    }

    /// The end of the maintenance that contains `second`. Returns `second` if there is none.
    private static func end(of maintenance: [Range<Int64>], at second: Int64) -> Int64 {
        var end = second
        while let next = maintenance.first(where: { $0.contains(end) }) { end = next.upperBound }
        return end
    }

    private static func mean(_ seconds: [Int64]) -> Int64? {
        seconds.isEmpty ? nil : seconds.reduce(0, +) * 1000 / Int64(seconds.count)
    }

    private static func state(_ observers: [[HealthStep]], at second: Int64) -> HealthState {
        let observations = observers.compactMap { $0.last { $0.at <= moment(second) } }.filter(\.observed)
        // The newest observation wins. On a tie the worse one wins, and then the first.
        guard let best = observations.min(by: { ($1.at, $0.healthy) < ($0.at, $1.healthy) }) else { return .unknown }
        return best.healthy == 0 && best.wanted > 0 ? .down : .up
    }

    private static func isGap(_ observers: [[HealthStep]], at second: Int64) -> Bool {
        let begun = observers.contains { $0.contains { $0.at <= moment(second) } }
        return begun && state(observers, at: second) == .unknown
    }

    private static func isBelow(_ budget: [HealthStep], at second: Int64) -> Bool {
        guard let observation = budget.last(where: { $0.at <= moment(second) }), observation.observed else {
            return false
        }
        return observation.healthy < observation.wanted
    }
}
