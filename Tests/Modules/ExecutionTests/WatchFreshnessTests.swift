import ClusterModel
import Testing

@testable import Execution

struct WatchFreshnessTests {
    private static func at(_ seconds: Int) -> Instant { Instant(milliseconds: Int64(seconds) * 1000) }

    private static func seen() -> WatchStalenessTracker {
        var freshness = WatchStalenessTracker()
        freshness.begin(at: at(0))
        return freshness
    }

    private static func isDoubtful(_ freshness: inout WatchStalenessTracker, at now: Instant) -> Bool {
        freshness.isStale(at: now)
    }

    @Test func `after its machine was suspended, a run decides nothing until the cluster answers`() {
        var freshness = Self.seen()
        #expect(!Self.isDoubtful(&freshness, at: Self.at(5)))
        #expect(Self.isDoubtful(&freshness, at: Self.at(3600)))
        let isAwaited = freshness.recordResponse(sentAt: Self.at(3601), receivedAt: Self.at(3602))
        #expect(isAwaited)
        #expect(!Self.isDoubtful(&freshness, at: Self.at(3602)))
    }

    @Test func `a response to a request from before a suspend does not make the watch fresh`() {
        var freshness = Self.seen()
        #expect(Self.isDoubtful(&freshness, at: Self.at(3600)))
        let isAwaited = freshness.recordResponse(sentAt: Self.at(5), receivedAt: Self.at(3600))
        #expect(!isAwaited)
        #expect(Self.isDoubtful(&freshness, at: Self.at(3600)))
    }

    @Test func `a server that is slow on every request does not stop a run`() {
        var freshness = Self.seen()
        for second in stride(from: 20, to: 600, by: 5) {
            _ = freshness.recordResponse(sentAt: Self.at(second - 20), receivedAt: Self.at(second))
            #expect(!Self.isDoubtful(&freshness, at: Self.at(second + 4)))
        }
    }

    @Test func `a watch that is known to be lost does not count as stale`() {
        var freshness = Self.seen()
        freshness.end()
        #expect(!Self.isDoubtful(&freshness, at: Self.at(3600)))
        let isAwaited = freshness.recordResponse(sentAt: Self.at(3600), receivedAt: Self.at(3600))
        #expect(!isAwaited)
        #expect(!Self.isDoubtful(&freshness, at: Self.at(7200)))
    }
}
