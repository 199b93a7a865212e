import ClusterModel
import Testing

@testable import Execution

struct WatchFreshnessTests {
    private static func at(_ seconds: Int) -> Instant { Instant(milliseconds: Int64(seconds) * 1000) }

    private static func seen() -> WatchFreshness {
        var sight = WatchFreshness()
        sight.begin(at: at(0))
        return sight
    }

    private static func isDoubtful(_ sight: inout WatchFreshness, at now: Instant) -> Bool { sight.isDoubtful(at: now) }

    @Test func `a run whose machine has slept decides nothing until the cluster answers`() {
        var sight = Self.seen()
        #expect(!Self.isDoubtful(&sight, at: Self.at(5)))
        #expect(Self.isDoubtful(&sight, at: Self.at(3600)))
        let isAwaited = sight.extend(askedAt: Self.at(3601), answeredAt: Self.at(3602))
        #expect(isAwaited)
        #expect(!Self.isDoubtful(&sight, at: Self.at(3602)))
    }

    @Test func `an answer that has slept with the machine vouches for nothing`() {
        var sight = Self.seen()
        #expect(Self.isDoubtful(&sight, at: Self.at(3600)))
        let isAwaited = sight.extend(askedAt: Self.at(5), answeredAt: Self.at(3600))
        #expect(!isAwaited)
        #expect(Self.isDoubtful(&sight, at: Self.at(3600)))
    }

    @Test func `a server that takes long for each answer stops no run`() {
        var sight = Self.seen()
        for second in stride(from: 20, to: 600, by: 5) {
            _ = sight.extend(askedAt: Self.at(second - 20), answeredAt: Self.at(second))
            #expect(!Self.isDoubtful(&sight, at: Self.at(second + 4)))
        }
    }

    @Test func `a run that knows that it sees nothing is not stopped, as it judges by nothing it saw`() {
        var sight = Self.seen()
        sight.end()
        #expect(!Self.isDoubtful(&sight, at: Self.at(3600)))
        let isAwaited = sight.extend(askedAt: Self.at(3600), answeredAt: Self.at(3600))
        #expect(!isAwaited)
        #expect(!Self.isDoubtful(&sight, at: Self.at(7200)))
    }
}
