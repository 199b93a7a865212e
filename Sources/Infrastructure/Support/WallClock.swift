package import ClusterModel

/// Provides the current time, and sleeps until a given time.
package protocol WallClock: Sendable {
    var now: Instant { get }
    func sleep(until instant: Instant) async throws
}

extension WallClock {
    /// Runs `work`. Cancels it and returns nil if it has not ended after `limit`.
    package func withTimeout<Value: Sendable>(
        _ limit: Duration,
        _ work: @escaping @Sendable () async throws -> Value
    ) async throws -> Value? {
        try await withThrowingTaskGroup(of: Value?.self) { group in
            defer { group.cancelAll() }
            group.addTask { try await work() }
            group.addTask {
                try await sleep(until: now + limit)
                return nil
            }
            return try await group.next() ?? nil
        }
    }
}
