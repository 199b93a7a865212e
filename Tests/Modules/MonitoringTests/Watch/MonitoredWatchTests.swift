import BackendAPI
import ClusterModel
import Synchronization
import TestClocks
import Testing

struct MonitoredWatchTests {
    private let time = ManualClock()

    /// Reads watch events and compares them as text, with their times in seconds.
    private struct WatchEventReader {
        var observations: ClusterWatchWithLivenessCheck.Stream.Iterator

        mutating func expect(_ expected: String..., sourceLocation: SourceLocation = #_sourceLocation) async throws {
            for expectedText in expected {
                let seen = Self.describe(try await observations.next(isolation: #isolation))
                #expect(seen == expectedText, sourceLocation: sourceLocation)
            }
        }

        private static func describe(_ observation: ClusterWatchEvent?) -> String {
            switch observation {
            case .snapshot: "snapshot"
            case .change, .relisted: "change"
            case .upToDate(let moment): "answered at \(Double(moment.milliseconds) / 1000)"
            case .interrupted(_, let since):
                "interrupted since \(since.map { "\(Double($0.milliseconds) / 1000)" } ?? "now")"
            case nil: "end"
            }
        }
    }

    /// Starts a monitored watch. The first connection delivers `events`, and each later one only a snapshot.
    private func listen(
        to events: ClusterWatchWithLivenessCheck.Stream? = nil,
        ask: @escaping @Sendable () async throws -> Void = {}
    ) -> WatchEventReader {
        let first = Mutex(events)
        let watch = ClusterWatchWithLivenessCheck(
            time: time,
            observe: {
                first.withLock { $0.take() }
                    ?? ClusterWatchWithLivenessCheck.Stream { $0.yield(.snapshot(Cluster(nodes: []))) }
            },
            livenessCheck: ask
        )
        return WatchEventReader(observations: watch.observe().makeAsyncIterator())
    }

    private func pass(_ seconds: Int, waiting: Int = 2) async {
        await time.advance(.seconds(seconds), whileWaiting: waiting)
    }

    @Test func `a quiet watch is valid up to the server's last answer, and restarts after a timeout`() async throws {
        let isAway = Mutex(false)
        var seen = listen { if isAway.withLock(\.self) { throw ClusterAPIError.unreachable("no answer") } }
        try await seen.expect("snapshot")
        for second in [5.0, 10, 15, 20, 25] {
            await pass(5)
            try await seen.expect("answered at \(second)")
        }
        isAway.withLock { $0 = true }
        for _ in 0..<4 { await pass(5) }
        try await seen.expect("interrupted since 25.0", "snapshot")
    }

    /// A watch whose process was suspended for `seconds`, and which has reported that time as a gap.
    private func afterStandstill(_ seconds: Int) async throws -> WatchEventReader {
        var seen = listen()
        try await seen.expect("snapshot")
        await pass(seconds)
        try await seen.expect("interrupted since 0.0", "snapshot")
        return seen
    }

    @Test func `a suspended process reports the pause as a watch gap`() async throws {
        _ = try await afterStandstill(40)
    }

    /// For example, validating a big wave can block a machine with one core.
    @Test func `the timeout adapts to a process that is often busy`() async throws {
        var seen = try await afterStandstill(20)
        await pass(20)
        try await seen.expect("answered at 40.0")
    }

    @Test(.timeLimit(.minutes(1)))
    func `failed requests cause a gap after the usual timeout, also after an earlier gap`() async throws {
        var seen = listen { throw ClusterAPIError.unreachable("etcd is away") }
        try await seen.expect("snapshot")
        for _ in 0..<4 { await pass(5) }
        try await seen.expect("interrupted since 0.0", "snapshot")
        for _ in 0..<4 { await pass(5) }
        try await seen.expect("interrupted since 20.0")
    }

    @Test func `the timeout returns to normal after a stable period`() async throws {
        var seen = try await afterStandstill(20)
        for beat in 1...121 {
            await pass(5)
            try await seen.expect("answered at \(20.0 + 5 * Double(beat))")
        }
        await pass(20)
        try await seen.expect("interrupted since 625.0")
    }

    @Test func `a server that answers every request late causes no gap`() async throws {
        let (events, continuation) = ClusterWatchWithLivenessCheck.Stream.makeStream()
        var seen = listen(to: events) { [time] in try await time.sleep(until: time.now + .seconds(12)) }
        await pass(5)
        await pass(5, waiting: 3)
        continuation.yield(.snapshot(Cluster(nodes: [])))
        try await seen.expect("snapshot")
        await pass(5, waiting: 4)
        for second in [5.0, 10, 15, 20, 25] {
            await pass(2, waiting: 5)
            try await seen.expect("answered at \(second)")
            await pass(3, waiting: 4)
        }
    }

    /// A connection that was dead for a while delivers all old events at once.
    @Test func `events that arrive after a long silence are not treated as current`() async throws {
        let (events, continuation) = ClusterWatchWithLivenessCheck.Stream.makeStream()
        continuation.yield(.snapshot(Cluster(nodes: [])))
        var seen = listen(to: events)
        try await seen.expect("snapshot")
        time.advanceWithoutWaking(.seconds(100))
        continuation.yield(.change(.nodeGone("n-1")))
        try await seen.expect("interrupted since 0.0", "snapshot")
    }
}
