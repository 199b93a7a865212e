package import ClusterModel
package import Support
import Synchronization

/// Watches a cluster that sends no events: reads it repeatedly, and compares each snapshot with the previous one.
package final class ClusterPoller: Sendable {
    private let time: any WallClock
    private let pause: Duration
    private let lastSnapshot = Mutex<Cluster?>(nil)
    private let nextPoll = Mutex<Instant?>(nil)

    /// Creates a poller that reads the cluster repeatedly.
    ///
    /// - Parameter pause: the minimum time between two reads. A cluster that is slow to read is polled less often.
    package init(every pause: Duration, time: any WallClock) { (self.pause, self.time) = (pause, time) }

    /// Waits until the next read is due, then reads the cluster and emits the changes.
    ///
    /// - Parameter read: a function that reads the cluster. The function passes the snapshot to its callback `onRead`
    ///   as soon as possible, and may do more work afterwards. If the function throws `ClusterAPIError.unreachable`,
    ///   one `.interrupted` event is emitted. The next successful read then emits a full snapshot.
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

    /// Reads the cluster repeatedly until there is a watch event to report, such as a change. Returns that event.
    package func next(_ read: () async throws -> Cluster) async throws -> ClusterWatchEvent {
        while true {
            var event: ClusterWatchEvent?
            try await poll(emitting: { event = $0 }) { onRead in onRead(try await read()) }
            if let event { return event }
        }
    }

    /// Stores `cluster` as the latest snapshot, and returns the previous snapshot.
    private func remember(_ cluster: Cluster?) -> Cluster? {
        lastSnapshot.withLock { known in
            defer { known = cluster }
            return known
        }
    }
}
