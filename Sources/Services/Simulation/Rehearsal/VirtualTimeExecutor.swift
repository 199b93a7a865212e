package import ClusterModel
import Support
import Synchronization

/// Runs tasks one at a time, and advances virtual time only when all are blocked. So runs are deterministic and never
/// really wait.
package final class VirtualTimeExecutor: TaskExecutor, WallClock {
    private struct WakeupTimer {
        var due: Instant
        var order: Int
    }

    private struct MutexProtectedState {
        var jobs: [UnownedJob] = []
        var next = 0
        var sleepers: [Int: CheckedContinuation<Void, any Error>] = [:]
        /// The timers of sleeping tasks, sorted so that the earliest timer is the last element. The timer of a
        /// cancelled task is skipped.
        var timers: [WakeupTimer] = []
        var cancelled: Set<Int> = []
        /// The tasks that wait until no other task can run.
        var idleWaiters: [CheckedContinuation<Void, Never>] = []
        var count = 0
        var now: Instant
    }

    private let state: Mutex<MutexProtectedState>

    package init(at start: Instant) { state = Mutex(MutexProtectedState(now: start)) }

    package var now: Instant { state.withLock(\.now) }

    /// Makes the wall clock jump, as the clocks of real machines do.
    package func jump(by duration: Duration) { state.withLock { $0.now = $0.now + duration } }

    package func enqueue(_ job: consuming ExecutorJob) {
        let job = UnownedJob(job)
        state.withLock { $0.jobs.append(job) }
    }

    /// Returns once no other task can run at the current time.
    package func waitUntilIdle() async {
        await withCheckedContinuation { continuation in state.withLock { $0.idleWaiters.append(continuation) } }
    }

    package func sleep(until instant: Instant) async throws {
        let id = state.withLock { state in
            state.count += 1
            return state.count
        }
        try await withTaskCancellationHandler {
            try await withCheckedThrowingContinuation { continuation in
                let isCancelled = state.withLock { state in
                    if state.cancelled.contains(id) { return true }
                    state.sleepers[id] = continuation
                    let index = state.timers.lastIndex { $0.due > instant }
                    state.timers.insert(WakeupTimer(due: instant, order: id), at: index.map { $0 + 1 } ?? 0)
                    return false
                }
                if isCancelled { continuation.resume(throwing: CancellationError()) }
            }
        } onCancel: {
            let sleeper = state.withLock { state in
                state.cancelled.insert(id)
                return state.sleepers.removeValue(forKey: id)
            }
            sleeper?.resume(throwing: CancellationError())
        }
    }

    /// Runs `body` in virtual time. Returns nil if it would wait forever.
    ///
    /// At the time `end`, calls `stop` and cancels `body`. `onAdvance` is called whenever time advances, before any
    /// task wakes.
    package func run<Value: Sendable>(
        _ body: @escaping @Sendable () async throws -> Value,
        until end: Instant? = nil,
        onAdvance: (Instant) -> Instant?,
        stop: () -> Void = {}
    ) -> Result<Value, any Error>? {
        let box = MutexBox<Result<Value, any Error>?>(nil)
        let task = Task(executorPreference: self) {
            do { box.set(.success(try await body())) } catch { box.set(.failure(error)) }
        }
        while true {
            runJobs()
            if let result = box.get() { return result }
            guard advance(onAdvance, until: end) else {
                stop()
                task.cancel()
                runJobs()
                return nil
            }
        }
    }

    private func runJobs() {
        while true {
            let job: UnownedJob? = state.withLock { state in
                guard state.next < state.jobs.count else {
                    state.jobs.removeAll(keepingCapacity: true)
                    state.next = 0
                    return nil
                }
                state.next += 1
                return state.jobs[state.next - 1]
            }
            if let job {
                job.runSynchronously(on: asUnownedTaskExecutor())
                continue
            }
            let idlers = state.withLock { state in
                defer { state.idleWaiters = [] }
                return state.idleWaiters
            }
            if idlers.isEmpty { return }
            for idler in idlers { idler.resume() }
        }
    }

    /// Advances to the next timer or simulation event. Returns false if there is none before `end`.
    private func advance(_ onAdvance: (Instant) -> Instant?, until end: Instant?) -> Bool {
        let alarm = state.withLock { state in
            while let last = state.timers.last, state.sleepers[last.order] == nil { state.timers.removeLast() }
            return state.timers.last
        }
        let now = now
        let world = onAdvance(now)
        // `onAdvance` may have delivered a watch event. Run the tasks that it woke before the clock advances.
        if state.withLock({ !$0.jobs.isEmpty }) { return true }
        guard let due = [alarm?.due, world].compactMap({ $0 }).min() else { return false }
        if let end, due >= end {
            state.withLock { $0.now = max($0.now, end) }
            return false
        }
        state.withLock { $0.now = max($0.now, due) }
        _ = onAdvance(self.now)
        let awake = state.withLock { state in
            var ready: [Int] = []
            while let last = state.timers.last, last.due <= state.now {
                ready.append(last.order)
                state.timers.removeLast()
            }
            return ready.sorted().compactMap { state.sleepers.removeValue(forKey: $0) }
        }
        for sleeper in awake { sleeper.resume() }
        return true
    }
}

/// A value protected by a mutex.
private final class MutexBox<Value: Sendable>: Sendable {
    private let value: Mutex<Value>

    init(_ first: Value) { value = Mutex(first) }
    func set(_ new: Value) { value.withLock { $0 = new } }
    func get() -> Value { value.withLock { $0 } }
}
