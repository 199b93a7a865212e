import ClusterModel
import Execution
import PlanModel
import Testing

@testable import EvenkeelCommands

struct RemainingTimeEstimatorTests {
    private static let start = Instant(milliseconds: 0)

    /// A control-plane node of 10 minutes, and then three workers of 2 minutes each.
    private func text(maintained: Int, after seconds: Int, now: Int, skipped: Int = 0) -> String? {
        var start = RunStatus.ProgressAtStartOrResume(at: Self.start, done: 0)
        start.latest = .init(at: Self.start + .seconds(seconds), maintained: maintained, maintainedAtStart: 0)
        let estimator = RemainingTimeEstimator(
            estimate: EstimatedDurationRange(low: 600, high: 1620),
            expected: (0...3).map { ExpectedProgress(nodes: $0 + 1, seconds: Double(600 + 120 * $0)) },
            start: start
        )
        return estimator.text(at: Self.start + .seconds(now), done: maintained + skipped, of: 4)?.description
    }

    @Test func `before the first node, the plan's range is shown`() {
        #expect(text(maintained: 0, after: 0, now: 10) == "10 min to 27 min left")
    }

    @Test func `a first node that took twice its expected time doubles the rest`() {
        #expect(text(maintained: 1, after: 1200, now: 1200) == "about 12 min left")
        #expect(text(maintained: 1, after: 1200, now: 1320) == "about 10 min left")
    }

    @Test func `skipped nodes shorten the rest, and say nothing about the speed`() {
        #expect(text(maintained: 1, after: 600, now: 600, skipped: 2) == "about 2 min left")
    }

    @Test func `no time is promised while the next node is long overdue`() {
        #expect(text(maintained: 1, after: 600, now: 900) == "about 4 min left")
        #expect(text(maintained: 1, after: 600, now: 1100) == nil)
    }
}
