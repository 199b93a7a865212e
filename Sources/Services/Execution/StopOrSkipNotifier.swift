import Synchronization

/// Wakes waiting tasks when a user asks to stop the run, or to skip a node.
final class StopOrSkipNotifier: Sendable {
    private struct State {
        var count = 0
        var waiting: [AsyncStream<Void>.Continuation] = []
    }

    private let state = Mutex(State())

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

    /// Waits until this notifier has signalled more than `count` stop or skip requests in total. Also returns if the
    /// task is cancelled.
    func next(after count: Int) async {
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
