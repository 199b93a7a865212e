import ClusterModel
import Support

/// Retries a request: at once after a write conflict, and with exponential backoff after a temporary failure.
struct RetryPolicy: Sendable {
    let time: any WallClock
    /// Returns a random number from 0 to 1, so that callers do not all retry at the same moment.
    let jitter: @Sendable () -> Double
    /// Counted from the first attempt.
    var timeLimit: Duration = .seconds(30)
    /// True if requests are retried while the server is unreachable. The server might only be restarting.
    var waitsForServer = true
    /// Used when a run is resumed. Retries then wait while the API server is down. This wait does not count toward
    /// `timeLimit`.
    var transport: APITransport?

    private static let maxConflicts = 8

    /// Runs `body`, and retries it after a write conflict or a temporary failure.
    ///
    /// - Throws: the `ClusterAPIError` of the last attempt.
    func run<Value>(_ body: () async throws -> Value) async throws -> Value {
        var end = time.now + timeLimit
        var pause = Duration.milliseconds(250)
        var conflicts = 0
        var attempt = 0
        while true {
            attempt += 1
            do {
                return try await body()
            } catch let conflict as WriteConflictError {
                conflicts += 1
                guard conflicts < Self.maxConflicts else { throw conflict.error }
                DebugLog.retry("kubernetes", attempt: attempt, error: conflict)
            } catch let failure as RequestFailure {
                if failure.isRetryable, timeLimit > .zero,
                    try await transport?.pauseIfServerIsDown(after: failure) == true
                {
                    end = time.now + timeLimit
                    continue
                }
                guard failure.isRetryable, waitsForServer || !failure.isUnreachable else { throw failure.error }
                let wait = max(pause * (0.5 + jitter() / 2), failure.retryAfter ?? .zero)
                // A temporary 401 or 403 is retried even after the time limit. `APITransport` decides when such a
                // denial counts as permanent.
                let shouldRetry = time.now + wait < end || failure.isTemporaryDenial && timeLimit > .zero
                guard shouldRetry else { throw failure.error }
                DebugLog.retry("kubernetes", attempt: attempt, delay: wait, error: failure.error)
                try await time.sleep(until: time.now + wait)
                pause = min(pause * 2, .seconds(8))
            }
        }
    }
}
