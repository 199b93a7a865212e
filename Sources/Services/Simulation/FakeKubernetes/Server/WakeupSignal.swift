import Synchronization

/// Wakes one waiting task. If signals arrive while no task waits, the next `wait()` returns at once. Several such
/// signals count as one.
final class WakeupSignal: Sendable {
    private enum MutexProtectedState {
        case idle
        case signaled
        case waiting(CheckedContinuation<Void, Never>)
    }

    private let state = Mutex(MutexProtectedState.idle)

    func signal() {
        let waiter = state.withLock { state -> CheckedContinuation<Void, Never>? in
            guard case .waiting(let continuation) = state else {
                state = .signaled
                return nil
            }
            state = .idle
            return continuation
        }
        waiter?.resume()
    }

    /// Clears a pending signal.
    func reset() {
        state.withLock { state in
            if case .signaled = state { state = .idle }
        }
    }

    /// Returns at the next signal, or when the task is cancelled.
    func wait() async {
        await withTaskCancellationHandler {
            await withCheckedContinuation { continuation in
                let isSignaled = state.withLock { state -> Bool in
                    if case .signaled = state {
                        state = .idle
                        return true
                    }
                    if Task.isCancelled { return true }
                    state = .waiting(continuation)
                    return false
                }
                if isSignaled { continuation.resume() }
            }
        } onCancel: {
            signal()
        }
    }
}

/// A value that is set once, and that any number of tasks can await.
final class OneShotValue<Value: Sendable>: Sendable {
    private enum MutexProtectedState {
        case open([CheckedContinuation<Value, any Error>])
        case closed(Result<Value, any Error>)
    }

    private let state = Mutex(MutexProtectedState.open([]))

    func fulfill(_ value: Value) { close(.success(value)) }
    /// Fails all waiting tasks. Has no effect if the value is already set.
    func fail(_ error: any Error) { close(.failure(error)) }

    private func close(_ result: Result<Value, any Error>) {
        let waiters = state.withLock { state -> [CheckedContinuation<Value, any Error>] in
            guard case .open(let waiters) = state else { return [] }
            state = .closed(result)
            return waiters
        }
        for waiter in waiters { waiter.resume(with: result) }
    }

    func value() async throws -> Value {
        try await withCheckedThrowingContinuation { continuation in
            let known = state.withLock { state -> Result<Value, any Error>? in
                switch state {
                case .closed(let result): return result
                case .open(let waiters):
                    state = .open(waiters + [continuation])
                    return nil
                }
            }
            if let known { continuation.resume(with: known) }
        }
    }
}
