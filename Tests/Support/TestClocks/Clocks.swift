// Two test clocks. Sleeping on them takes no real time.
package import ClusterModel
import Support
import Synchronization

/// A test clock that jumps to the end of each sleep.
package final class AutoAdvancingClock: WallClock {
    private let state: Mutex<(now: Instant, waits: [Duration])>
    private let longest: Duration?
    private let onWait: @Sendable (Int) async throws -> Void

    /// - Parameters:
    ///   - start: The start time. The default is in November 2026, when the recorded certificates and leases are still
    ///     fresh.
    ///   - longest: A sleep that is longer than this lasts until it is cancelled.
    ///   - onWait: Called during each sleep with its number, starting at 1.
    package init(
        at start: Instant = Instant(milliseconds: 1_795_600_000_000),
        longest: Duration? = nil,
        onWait: @escaping @Sendable (_ number: Int) async throws -> Void = { _ in }
    ) {
        state = Mutex((start, []))
        (self.longest, self.onWait) = (longest, onWait)
    }

    package var now: Instant { state.withLock(\.now) }
    /// The duration of each sleep so far.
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

/// A clock that a test advances manually. A sleeping task wakes when the clock reaches its deadline, or when it is
/// cancelled.
package final class ManualClock: WallClock {
    private typealias PendingSleep = (end: Instant, bell: AsyncStream<Never>.Continuation)

    private let state: Mutex<(now: Instant, waits: [PendingSleep])>

    package init(at start: Instant = Instant(milliseconds: 0)) { state = Mutex((start, [])) }

    package var now: Instant { state.withLock(\.now) }

    /// Advances the clock without waking any sleeping task.
    package func advanceWithoutWaking(_ time: Duration) { state.withLock { $0.now = $0.now + time } }

    /// Advances the clock and wakes the tasks that are due.
    ///
    /// - Parameter count: The number of tasks that must be sleeping before the clock advances.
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
