import ClusterModel
import Testing

@testable import Execution

/// When a run that waits says so again.
struct WaitReportThrottleTests {
    private let start = Instant(milliseconds: 0)
    private let spent = RunWaitReason.unproven(wave: 1, reason: "web is spent", until: nil)
    private let fewer = RunWaitReason.unproven(wave: 1, reason: "2 of 3 healthy", until: nil)
    private let blind = RunWaitReason.unreadable(reason: "refused")

    @Test func `the same wait is told at once and then every minute`() {
        var notice = WaitReportThrottle()
        let reported = (0...70).filter { notice.isDue(spent, at: start + .seconds($0 * 2)) }
        #expect(reported == [0, 30, 60])
    }

    @Test func `another reason is told sooner, but not with every look`() {
        var notice = WaitReportThrottle()
        let reasons = [spent, fewer]
        let reported = (0...14).filter { notice.isDue(reasons[$0 % 2], at: start + .seconds($0 * 2)) }
        #expect(reported == [0, 5, 10])
    }

    @Test func `another wave, or another kind of wait, is told at once`() {
        var notice = WaitReportThrottle()
        let waits = [spent, blind, .unproven(wave: 2, reason: "web is spent", until: nil)]
        let reported = waits.filter { notice.isDue($0, at: start) }
        #expect(reported == waits)
    }

    @Test func `what one node waits for is told once, and again after minutes`() {
        var notice = WaitReportThrottle()
        let leaving = RunWaitReason.node("n-1", reason: "shop/web-1 is ending", until: nil)
        let reported = (0...300).filter { notice.isDue(leaving, at: start + .seconds($0 * 2)) }
        #expect(reported == [0, 150, 300])
        #expect(notice.current.isEmpty)
        notice.nodeAdvanced("n-1")
        let isDue = notice.isDue(leaving, at: start + .seconds(601))
        #expect(isDue)
    }

    @Test func `what is over is not repeated`() {
        var notice = WaitReportThrottle()
        _ = notice.isDue(blind, at: start)
        notice.watchRestored()
        #expect(notice.current.isEmpty)
        _ = notice.isDue(spent, at: start)
        notice.watchRestored()
        #expect(Array(notice.current.values) == [spent])
        notice.waveBegan()
        #expect(notice.current.isEmpty)
    }
}
