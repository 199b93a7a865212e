import Availability
import ClusterModel
import TestSupport
import Testing

struct ProbeSpanTests {
    private let good = ProbeResult.good(.zero)

    private func fold(
        _ results: [(Int64, ProbeResult)],
        every interval: Duration = .seconds(1)
    ) -> [ProbeStatusPeriod] {
        var fold = ProbeTimelineBuilder(every: interval)
        for (at, result) in results { fold.add(result, at: Instant(milliseconds: at)) }
        return fold.changes()
    }

    private func span(_ start: Int64, _ end: Int64, _ isUp: Bool, lead: Int64 = 0) -> ProbeStatusPeriod {
        let (start, end) = (Instant(milliseconds: start), Instant(milliseconds: end))
        return ProbeStatusPeriod(start: start, end: end, isUp: isUp, sinceLastSuccess: .milliseconds(lead))
    }

    @Test func `downtime runs from the first failed probe to the next success, with a lead from the last one`() {
        let spans = fold([(0, good), (1000, good), (2010, .failed), (3000, .failed), (4020, good), (5000, good)])
        #expect(spans == [span(0, 2010, true), span(2010, 4020, false, lead: 1010), span(4020, 5000, true)])
    }

    @Test func `a probe that is more than two intervals late leaves a gap, not downtime`() {
        let spans = fold([(0, .failed), (1000, .failed), (3001, .failed), (4000, good)])
        #expect(spans == [span(0, 1000, false), span(3001, 4000, false), span(4000, 4000, true)])
        #expect(fold([(0, .failed), (2000, good)]).first == span(0, 2000, false))
    }

    @Test func `a missed probe ends the span, and the next span has no lead`() {
        let spans = fold([(0, good), (1000, .missed), (2000, .failed), (3000, good)])
        #expect(spans == [span(0, 1000, true), span(2000, 3000, false), span(3000, 3000, true)])
    }

    @Test func `no time is counted twice when the clock is set back`() {
        let spans = fold([(5000, good), (1000, .failed), (2000, .failed), (6000, good)])
        #expect(spans == [span(5000, 5000, true), span(5000, 6000, false, lead: 0), span(6000, 6000, true)])
    }

    @Test func `overlapping probes are recorded in the order in which they started`() {
        var queue = ProbeResultQueue()
        let numbers = (0..<4).map { queue.begin(at: moment(Int64($0))) }
        #expect(queue.end(numbers[1], .failed).isEmpty)
        #expect(queue.end(numbers[2], .missed).isEmpty)
        #expect(queue.end(numbers[0], good).map(\.look) == [.good(.zero), .failed, .missed])
        let last = queue.begin(at: moment(9))
        #expect(queue.end(last, .failed).isEmpty)
        #expect(queue.end(numbers[3], .failed).map(\.at) == [moment(3), moment(9)])
    }

    /// The target goes up and down at random times. Each probe runs a random delay after it is due.
    @Test(arguments: 1...UInt64(TestThoroughness.cases(60, of: 300)))
    func `no figure is off by more than an interval for each end of an outage`(seed: UInt64) {
        var random = SplitMix(seed: seed)
        let interval: Int64 = 100
        var moments: [Int64] = []
        var at: Int64 = 0
        while at < 20_000 {
            at += Int64(random.below(3000)) + 2 * interval
            moments.append(at)
        }
        func isUp(_ at: Int64) -> Bool { moments.count { $0 <= at } % 2 == 0 }
        let results = stride(from: Int64(0), to: 20_000, by: 100).map { due -> (Int64, ProbeResult) in
            let at = due + Int64(random.below(90))
            return (at, isUp(at) ? .good(.milliseconds(1)) : .failed)
        }
        let spans = fold(results, every: .milliseconds(interval))
        let id = ProbeID(workload: "a/b", name: "n", source: "tcp", interval: .milliseconds(interval))
        let record = ProbeMeasurements(id, sources: [spans])
        let window = TimeRange(from: Instant(milliseconds: results[0].0), to: Instant(milliseconds: results[199].0))
        let outages = record.timeline.outages(in: window)
        let truth = (results[0].0..<results[199].0).count { !isUp($0) }
        let measured = outages.reduce(.zero) { $0 + $1.downtime }
        let slack = Duration.milliseconds(2 * interval) * outages.count
        #expect(measured <= .milliseconds(truth) + slack && measured + slack >= .milliseconds(truth))
        #expect(record.maxPossibleDowntime(outages) >= .milliseconds(truth) - .milliseconds(2 * interval))
        #expect(record.timeline.unobservedPeriods(in: window).isEmpty)
        // An independent calculation: each probe result holds until the next probe.
        let counted = zip(results, results.dropFirst()).reduce(Int64(0)) { sum, pair in
            pair.0.1 == .failed ? sum + pair.1.0 - pair.0.0 : sum
        }
        #expect(measured == .milliseconds(counted))
    }

    @Test func `results of one probe from two processes count once`() {
        let id = ProbeID(workload: "a/b", name: "n", source: "http", interval: .seconds(1))
        let one = [span(0, 5000, true), span(5000, 8000, false, lead: 1000), span(8000, 9000, true)]
        let other = [span(4000, 5500, true), span(5500, 7500, false, lead: 1000), span(7500, 12_000, true)]
        let record = ProbeMeasurements(id, sources: [one, other])
        let window = TimeRange(from: moment(0), to: moment(12))
        #expect(record.timeline.observedPeriods(in: window).duration == .seconds(12))
        let outages = record.timeline.outages(in: window)
        #expect(outages.count == 1)
        #expect(record.maxPossibleDowntime(outages) == outages[0].downtime + .seconds(1))
    }
}

struct LatencyTests {
    @Test(arguments: UInt64(1)...100)
    func `percentiles match the sorted latencies and never underestimate them`(seed: UInt64) {
        var random = SplitMix(seed: seed)
        let times = (0..<(1 + random.below(400))).map { _ in Int64(random.next() >> UInt64(24 + random.below(38))) }
        var histogram = LatencyHistogram()
        for time in times { histogram.record(.microseconds(time)) }
        let sorted = times.sorted()
        for part in [0.01, 0.5, 0.9, 0.99, 1] {
            let index = max(0, Int((part * Double(sorted.count)).rounded(.up)) - 1)
            let exact = Double(sorted[index])
            let reported = histogram.percentile(part).map { ($0 / .microseconds(1)).rounded() } ?? -1
            #expect(reported >= exact && reported <= exact + max(1, exact / 128), "\(part): \(reported) of \(exact)")
        }
        #expect(histogram.longest == .microseconds(sorted[sorted.count - 1]))
        #expect(histogram.count == times.count)
        #expect(LatencyHistogram(text: histogram.text) == histogram)
    }

    @Test func `the sum of two histograms equals one histogram of all values`() {
        var (left, right, both) = (LatencyHistogram(), LatencyHistogram(), LatencyHistogram())
        for index in 0..<500 {
            let time = Duration.microseconds(index * index)
            if index % 3 == 0 { left.record(time) } else { right.record(time) }
            both.record(time)
        }
        #expect(left + right == both)
        #expect(LatencyHistogram().percentile(0.5) == nil)
        #expect(LatencyHistogram() + both == both)
    }

    @Test(arguments: ["", "1", "x;1", "1;a", "1;-3", "1;1:0", "1;1:-1", "-1;1", "1;9999999999999"])
    func `invalid histogram text is rejected`(text: String) { #expect(LatencyHistogram(text: text) == nil) }

    @Test func `the histogram of ten probes per second for an hour stays below 2500 bytes`() {
        var random = SplitMix(seed: 7)
        var histogram = LatencyHistogram()
        for _ in 0..<36_000 { histogram.record(.microseconds(1500 + random.below(9000))) }
        #expect(histogram.text.utf8.count < 2500)
    }
}
