package import ClusterModel
package import Support
import Synchronization

/// Follows a cluster that sends no events: it is read again and again, and each reading is compared with the last.
package final class ClusterPoller: Sendable {
    private let time: any WallClock
    private let pause: Duration
    private let lastSnapshot = Mutex<Cluster?>(nil)
    private let nextPoll = Mutex<Instant?>(nil)

    /// - Parameter pause: the least between two readings. A cluster that takes long to read is asked less often.
    package init(every pause: Duration, time: any WallClock) { (self.pause, self.time) = (pause, time) }

    /// Waits until the next reading is due, and tells what is new in it.
    ///
    /// - Parameter read: hands over the cluster as soon as it has it, and may do more afterwards. If it throws
    ///   `ControlError.unreachable`, that is told once, and the next reading is a snapshot.
    package func poll(
        emitting emit: @escaping (ClusterWatchEvent) -> Void,
        _ read: (_ onRead: (Cluster) -> Void) async throws -> Void
    ) async throws {
        if let due = nextPoll.withLock({ $0 }) { try await time.sleep(until: due) }
        let began = time.now
        do {
            try await read { cluster in
                guard let changes = remember(cluster).flatMap({ cluster.changes(since: $0) }) else {
                    return emit(.snapshot(cluster))
                }
                if !changes.isEmpty { emit(.relisted(changes)) }
            }
        } catch ClusterAPIError.unreachable(let reason) {
            if remember(nil) != nil { emit(.interrupted(reason: reason)) }
        }
        let now = time.now
        nextPoll.withLock { $0 = now + max(pause, now.since(began) * 2) }
    }

    /// Reads until there is something new.
    package func next(_ read: () async throws -> Cluster) async throws -> ClusterWatchEvent {
        while true {
            var event: ClusterWatchEvent?
            try await poll(emitting: { event = $0 }) { onRead in onRead(try await read()) }
            if let event { return event }
        }
    }

    /// - Returns: what was known before.
    private func remember(_ cluster: Cluster?) -> Cluster? {
        lastSnapshot.withLock { known in
            defer { known = cluster }
            return known
        }
    }
}
