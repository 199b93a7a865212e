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

    /// Waits until the next read is due, then reads the cluster and emits the changes. If the cluster is unreachable,
    /// emits one `.interrupted` event, and later a full snapshot.
    ///
    /// - Parameter read: reads the cluster, and passes it to `onRead` before doing any other work.
    package func poll(
        emitting emit: @escaping (ClusterWatchEvent) -> Void,
        _ read: (_ onRead: (Cluster) -> Void) async throws -> Void
    ) async throws {
        if let due = nextPoll.withLock({ $0 }) { try await time.sleep(until: due) }
        let began = time.now
        do {
            try await read { cluster in
                guard let changes = replaceLastSnapshot(cluster).flatMap({ cluster.changes(since: $0) }) else {
                    return emit(.snapshot(cluster))
                }
                if !changes.isEmpty { emit(.relisted(changes)) }
            }
        } catch ClusterAPIError.unreachable(let reason) {
            if replaceLastSnapshot(nil) != nil { emit(.interrupted(reason: reason)) }
        }
        let now = time.now
        nextPoll.withLock { $0 = now + max(pause, now.since(began) * 2) }
    }

    /// Polls the cluster until there is an event to report, such as a change.
    package func nextEvent(_ read: () async throws -> Cluster) async throws -> ClusterWatchEvent {
        while true {
            var event: ClusterWatchEvent?
            try await poll(emitting: { event = $0 }) { onRead in onRead(try await read()) }
            if let event { return event }
        }
    }

    /// Returns the previous snapshot.
    private func replaceLastSnapshot(_ cluster: Cluster?) -> Cluster? {
        lastSnapshot.withLock { known in
            defer { known = cluster }
            return known
        }
    }
}
