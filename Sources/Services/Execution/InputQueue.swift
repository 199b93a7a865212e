import ClusterModel
import Rollout
import Synchronization

/// What arrives at a run's loop.
enum RunInput: Sendable {
    /// The node's probe pod has not started yet, for this reason.
    case probeWaits(node: String, reason: String)
    case tick
    case seen(Cluster)
    case changed(ClusterChange)
    case blind(reason: String, since: Instant)
    /// The cluster has been there all the while.
    case answered
    case outcome([RunEvent], of: RunEffect?)
    case failed(any Error)
}

/// Keeps letters in their order, and hands all that there are over at once: a run that is slow to decide has more to go
/// by the next time, and does not fall behind.
final class InputQueue: Sendable {
    private let letters = Mutex<[RunInput]>([])
    private let bell = AsyncStream<Void>.makeStream(bufferingPolicy: .bufferingNewest(1))

    func put(_ letter: RunInput) {
        letters.withLock { $0.append(letter) }
        bell.continuation.yield()
    }

    /// Waits where there is none; nil once the task is cancelled.
    ///
    /// - Parameter settle: called once the first has arrived.
    func takeAll(after settle: () async -> Void) async -> [RunInput]? {
        for await _ in bell.stream {
            await settle()
            let all = letters.withLock { letters in
                defer { letters = [] }
                return letters
            }
            if !all.isEmpty { return all }
        }
        return nil
    }
}
