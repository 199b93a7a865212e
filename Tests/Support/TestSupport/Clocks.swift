// The two clocks of the tests; nobody who waits by them takes any real time.
package import ClusterModel
import Support
import Synchronization

/// Time that leaps to the end of each wait.
package final class AutoAdvancingClock: WallClock {
    private let state: Mutex<(now: Instant, waits: [Duration])>
    private let longest: Duration?
    private let onWait: @Sendable (Int) async throws -> Void

    /// - Parameters:
    ///   - start: in November 2026 unless told otherwise, when the recorded certificates and leases are young.
    ///   - longest: who wants to wait longer than this waits until cancelled.
    ///   - onWait: what happens in the world during each wait; the first one is number 1.
    package init(
        at start: Instant = Instant(milliseconds: 1_795_600_000_000),
        longest: Duration? = nil,
        onWait: @escaping @Sendable (_ number: Int) async throws -> Void = { _ in }
    ) {
        state = Mutex((start, []))
        (self.longest, self.onWait) = (longest, onWait)
    }

    package var now: Instant { state.withLock(\.now) }
    /// How long each wait was.
    package var waits: [Duration] { state.withLock(\.waits) }

    package func sleep(until instant: Instant) async throws {
        if let longest, instant.since(now) > longest { try await ManualClock().sleep(until: instant) }
        try Task.checkCancellation()
        let number = state.withLock { state in
            state.waits.append(instant.since(state.now))
            state.now = max(state.now, instant)
            return state.waits.count
        }
        try await onWait(number)
        await Task.yield()
    }
}

/// Time that a test moves by hand. Whoever waits is woken when it has been moved far enough, or when cancelled.
package final class ManualClock: WallClock {
    private typealias PendingSleep = (end: Instant, bell: AsyncStream<Never>.Continuation)

    private let state: Mutex<(now: Instant, waits: [PendingSleep])>

    package init(at start: Instant = Instant(milliseconds: 0)) { state = Mutex((start, [])) }

    package var now: Instant { state.withLock(\.now) }

    /// Nobody notices at once.
    package func advanceWithoutWaking(_ time: Duration) { state.withLock { $0.now = $0.now + time } }

    /// - Parameter count: So many must wait before the time goes on.
    package func advance(_ time: Duration, whileWaiting count: Int) async {
        while state.withLock({ $0.waits.count }) < count { await Task.yield() }
        state.withLock { state in
            state.now = state.now + time
            for wait in state.waits where wait.end <= state.now { wait.bell.finish() }
            state.waits.removeAll { $0.end <= state.now }
        }
    }

    package func sleep(until instant: Instant) async throws {
        let (stream, continuation) = AsyncStream<Never>.makeStream()
        state.withLock { $0.waits.append((instant, continuation)) }
        for await _ in stream {}
        try Task.checkCancellation()
    }
}
