import Synchronization

/// Wakes waiting tasks when a user asks to stop the run, or to skip a node.
final class StopOrSkipRequestBroadcaster: Sendable {
    private struct MutexProtectedState {
        var count = 0
        var waiting: [AsyncStream<Void>.Continuation] = []
    }

    private let state = Mutex(MutexProtectedState())

    /// How many times this notifier has signalled a request to stop the run or to skip a node.
    var count: Int { state.withLock(\.count) }

    func send() {
        let waiting = state.withLock { state in
            state.count += 1
            defer { state.waiting = [] }
            return state.waiting
        }
        for one in waiting { one.finish() }
    }

    /// Waits until more than `count` requests have arrived in total, or until the task is cancelled.
    func waitForRequest(after count: Int) async {
        let (stream, continuation) = AsyncStream<Void>.makeStream()
        let isSignalled = state.withLock { state in
            if state.count > count { return true }
            state.waiting.append(continuation)
            return false
        }
        if isSignalled { return }
        for await _ in stream {}
    }
}
