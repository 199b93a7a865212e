import ClusterModel
import Rollout
import Synchronization

/// What arrives at a run's loop.
enum Letter: Sendable {
    /// The node's probe pod has not started yet, for this reason.
    case probeWaits(node: String, reason: String)
    case tick
    case seen(Cluster)
    case changed(ClusterChange)
    case blind(reason: String, since: Instant)
    /// The cluster has been there all the while.
    case answered
    case outcome([Event], of: Effect?)
    case failed(any Error)
}

/// Keeps letters in their order, and hands all that there are over at once: a run that is slow to decide has more to go
/// by the next time, and does not fall behind.
final class Mailbox: Sendable {
    private let letters = Mutex<[Letter]>([])
    private let bell = AsyncStream<Void>.makeStream(bufferingPolicy: .bufferingNewest(1))

    func put(_ letter: Letter) {
        letters.withLock { $0.append(letter) }
        bell.continuation.yield()
    }

    /// Waits where there is none; nil once the task is cancelled.
    ///
    /// - Parameter settle: called once the first has arrived.
    func takeAll(after settle: () async -> Void) async -> [Letter]? {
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
