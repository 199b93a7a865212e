import ClusterModel
import Rollout
import Synchronization

/// What arrives at a run's loop.
enum RunInput: Sendable {
    /// The node's probe pod has not started yet, for this reason.
    case probeWaits(node: String, reason: String)
    case tick
    case snapshot(Cluster)
    case changed(ClusterChange)
    case watchLost(reason: String, since: Instant)
    /// The cluster has been there all the while.
    case upToDate
    case outcome([RunEvent], of: RunEffect?)
    case failed(any Error)
}

/// Keeps letters in their order, and hands all that there are over at once: a run that is slow to decide has more to go
/// by the next time, and does not fall behind.
final class InputQueue: Sendable {
    private let inputs = Mutex<[RunInput]>([])
    private let wakeSignal = AsyncStream<Void>.makeStream(bufferingPolicy: .bufferingNewest(1))

    func put(_ input: RunInput) {
        inputs.withLock { $0.append(input) }
        wakeSignal.continuation.yield()
    }

    /// Waits where there is none; nil once the task is cancelled.
    ///
    /// - Parameter settle: called once the first has arrived.
    func takeAll(after settle: () async -> Void) async -> [RunInput]? {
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
