import ClusterModel
import Testing

@testable import Execution

/// Tests how often a run reports what it is waiting for.
struct WaitReportThrottleTests {
    private let start = Instant(milliseconds: 0)
    private let spent = RunWaitReason.unsafeWave(wave: 1, reason: "web is spent", until: nil)
    private let fewer = RunWaitReason.unsafeWave(wave: 1, reason: "2 of 3 healthy", until: nil)
    private let blind = RunWaitReason.watchLost(reason: "refused")

    @Test func `the same wait is reported at once and then every minute`() {
        var notice = WaitMessageThrottle()
        let reported = (0...70).filter { notice.isDue(spent, at: start + .seconds($0 * 2)) }
        #expect(reported == [0, 30, 60])
    }

    @Test func `a changed reason is reported sooner, but not at every check`() {
        var notice = WaitMessageThrottle()
        let reasons = [spent, fewer]
        let reported = (0...14).filter { notice.isDue(reasons[$0 % 2], at: start + .seconds($0 * 2)) }
        #expect(reported == [0, 5, 10])
    }

    @Test func `a different wave or a different kind of wait is reported at once`() {
        var notice = WaitMessageThrottle()
        let waits = [spent, blind, .unsafeWave(wave: 2, reason: "web is spent", until: nil)]
        let reported = waits.filter { notice.isDue($0, at: start) }
        #expect(reported == waits)
    }

    @Test func `the wait of one node is reported at once and then every five minutes`() {
        var notice = WaitMessageThrottle()
        let leaving = RunWaitReason.node("n-1", reason: "shop/web-1 is ending", until: nil)
        let reported = (0...300).filter { notice.isDue(leaving, at: start + .seconds($0 * 2)) }
        #expect(reported == [0, 150, 300])
        #expect(notice.current.isEmpty)
        notice.nodeAdvanced("n-1")
        let isDue = notice.isDue(leaving, at: start + .seconds(601))
        #expect(isDue)
    }

    @Test func `a wait that has ended is not reported again`() {
        var notice = WaitMessageThrottle()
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
