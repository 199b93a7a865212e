import ClusterModel
import Rollout
import Synchronization

/// An input to the main loop of a run.
enum RunExecutorMessage: Sendable {
    case attemptFailed(RunEffect, FailedAttempt)
    case validationFailed(wave: Int, reason: LocalizableMessage?)
    case tick
    case snapshot(Cluster)
    case changed(ClusterChange)
    case watchLost(reason: LocalizableMessage, since: Instant)
    /// The API server answered a liveness check, so the last known state of the cluster is still current.
    case upToDate
    case outcome([RunEvent], of: RunEffect?)
    case failed(any Error)
}

/// A queue that delivers all waiting inputs at once, in order. If the run's main loop is slow, it gets a larger batch
/// the next time, and so does not fall behind.
final class RunExecutorMessageQueue: Sendable {
    private let inputs = Mutex<[RunExecutorMessage]>([])
    private let wakeSignal = AsyncStream<Void>.makeStream(bufferingPolicy: .bufferingNewest(1))

    func put(_ input: RunExecutorMessage) {
        inputs.withLock { $0.append(input) }
        wakeSignal.continuation.yield()
    }

    /// Waits for inputs, and returns all of them. Nil if the task is cancelled.
    ///
    /// - Parameter settle: called after the first input has arrived, to give further inputs time to join the batch.
    func takeAll(after settle: () async -> Void) async -> [RunExecutorMessage]? {
        for await _ in wakeSignal.stream {
            await settle()
            let all = inputs.withLock { inputs in
                defer { inputs = [] }
                return inputs
            }
            if !all.isEmpty { return all }
        }
        return nil
    }
}
