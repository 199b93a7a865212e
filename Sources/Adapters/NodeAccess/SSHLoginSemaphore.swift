import Synchronization

/// Limits the number of concurrent SSH logins. Waiting tasks continue in arrival order.
final class SSHLoginSemaphore: Sendable {
    private struct MutexProtectedState {
        var free: Int
        var lastTicket = 0
        var waiting: [(ticket: Int, entry: CheckedContinuation<Void, any Error>)] = []
    }

    private let state: Mutex<MutexProtectedState>

    init(slots: Int) {
        state = Mutex(MutexProtectedState(free: max(slots, 1)))
    }

    /// Waits until another SSH login may start, and then runs `body`.
    ///
    /// - Throws: the error of `body`, or `CancellationError` if the task is cancelled while it waits.
    nonisolated(nonsending) func withSlot<Value>(
        _ body: nonisolated(nonsending) () async throws -> Value
    ) async throws -> Value {
        try await acquire()
        defer { release() }
        return try await body()
    }

    private func acquire() async throws {
        let ticket = state.withLock { state in
            state.lastTicket += 1
            return state.lastTicket
        }
        try await withTaskCancellationHandler {
            try await withCheckedThrowingContinuation { entry in
                self.acquireOrEnqueue(entry, ticket)
            }
        } onCancel: {
            let entry = state.withLock { state in
                state.waiting.firstIndex { $0.ticket == ticket }.map { state.waiting.remove(at: $0).entry }
            }
            entry?.resume(throwing: CancellationError())
        }
    }

    /// Takes a free slot, or queues the task. Cancellation is checked under the lock, to avoid a race with the
    /// cancellation handler.
    private func acquireOrEnqueue(_ entry: CheckedContinuation<Void, any Error>, _ ticket: Int) {
        let outcome: Result<Void, any Error>? = state.withLock { state in
            if Task.isCancelled { return .failure(CancellationError()) }
            if state.free > 0 {
                state.free -= 1
                return .success(())
            }
            state.waiting.append((ticket, entry))
            return nil
        }
        if let outcome { entry.resume(with: outcome) }
    }

    private func release() {
        let next = state.withLock { state in
            if !state.waiting.isEmpty { return Optional(state.waiting.removeFirst().entry) }
            state.free += 1
            return nil
        }
        next?.resume()
    }
}
