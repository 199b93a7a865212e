import ClusterModel
import Support

/// Repeats what may be repeated: after a conflict at once, after a setback with growing pauses.
struct RetryPolicy: Sendable {
    let time: any WallClock
    /// A number from 0 to 1 that differs from caller to caller, so that they do not all come back at one moment.
    let jitter: @Sendable () -> Double
    /// No pause begins that ends later than this after the first try.
    var limit: Duration = .seconds(30)
    /// Whether a server that nobody answers for may only be restarting.
    var waitsForServer = true
    /// While a command waits for the server to continue a run, time in which the server is down does not count.
    var transport: APITransport?

    private static let maxConflicts = 8

    /// - Throws: the `ControlError` of the last try.
    func run<Value>(_ body: () async throws -> Value) async throws -> Value {
        var end = time.now + limit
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
                if failure.isRetryable, limit > .zero, try await transport?.pausesForServer(after: failure) == true {
                    end = time.now + limit
                    continue
                }
                guard failure.isRetryable, waitsForServer || !failure.isUnreachable else { throw failure.error }
                let wait = max(pause * (0.5 + jitter() / 2), failure.retryAfter ?? .zero)
                // Of a refusal the transport says itself when it is the last word.
                let shouldRetry = time.now + wait < end || failure.isTemporaryDenial && limit > .zero
                guard shouldRetry else { throw failure.error }
                DebugLog.retry("kubernetes", attempt: attempt, delay: wait, error: failure.error)
                try await time.sleep(until: time.now + wait)
                pause = min(pause * 2, .seconds(8))
            }
        }
    }
}
