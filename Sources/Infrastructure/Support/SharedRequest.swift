import Synchronization

/// Lets concurrent callers share one request and its outcome. The request runs in the task of the first caller.
package final class SharedRequest: Sendable {
    /// The callers that wait for the present request. Nil while no request is in progress.
    private let waiters = Mutex<[AsyncThrowingStream<Void, any Error>.Continuation]?>(nil)

    package init() {}

    /// Sends the request, or waits for the one that is in progress.
    package func perform(_ request: () async throws -> Void) async throws {
        while let answer = joinOrBegin() {
            for try await _ in answer { return }
            try Task.checkCancellation()
        }
        do {
            try await request()
            for waiter in takeWaiters() { waiter.yield() }
        } catch {
            // If only this caller was cancelled, the next one sends a new request.
            for waiter in takeWaiters() { waiter.finish(throwing: Task.isCancelled ? nil : error) }
            throw error
        }
    }

    /// Returns the answer of the request in progress, or nil if the caller must send the request.
    private func joinOrBegin() -> AsyncThrowingStream<Void, any Error>? {
        waiters.withLock { waiters in
            guard waiters != nil else {
                waiters = []
                return nil
            }
            let (answer, waiter) = AsyncThrowingStream<Void, any Error>.makeStream()
            waiters?.append(waiter)
            return answer
        }
    }

    private func takeWaiters() -> [AsyncThrowingStream<Void, any Error>.Continuation] {
        waiters.withLock { $0.take() ?? [] }
    }
}
