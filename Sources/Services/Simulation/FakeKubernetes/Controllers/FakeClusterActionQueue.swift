import ClusterModel
import HeapModule

/// An event that is scheduled in the fake cluster.
enum FakeClusterTimedAction: Hashable, Sendable {
    case reconcile(ResourceKind, ObjectKey)
    case schedulePod
    case podStarts(ObjectKey, uid: String)
    case podBecomesReady(ObjectKey, uid: String)
    case podCompletes(ObjectKey, uid: String)
    case podStops(ObjectKey, uid: String)
    case taintNode(String)
    case evictUntoleratingPods(node: String)
    case hostReturns(String, boot: Int)
    case hostHeartbeatExpires(String, boot: Int)

    /// True if the queue holds this event at most once. While the event is queued, scheduling it again has no effect.
    var isIdempotent: Bool {
        switch self {
        case .reconcile, .schedulePod, .taintNode: true
        default: false
        }
    }
}

/// The scheduled events, ordered by time and then by insertion order.
struct FakeClusterActionQueue: Sendable {
    private struct Entry: Comparable, Sendable {
        let time: Instant
        let sequence: Int
        let event: FakeClusterTimedAction

        static func < (left: Entry, right: Entry) -> Bool {
            (left.time, left.sequence) < (right.time, right.sequence)
        }
        static func == (left: Entry, right: Entry) -> Bool { left.sequence == right.sequence }
    }

    private var heap = Heap<Entry>()
    private var pending: Set<FakeClusterTimedAction> = []
    private var sequence = 0

    var nextTime: Instant? { heap.min?.time }

    mutating func add(_ event: FakeClusterTimedAction, at time: Instant) {
        if event.isIdempotent, !pending.insert(event).inserted { return }
        sequence += 1
        heap.insert(Entry(time: time, sequence: sequence, event: event))
    }

    mutating func next(until time: Instant) -> (time: Instant, event: FakeClusterTimedAction)? {
        guard let first = heap.min, first.time <= time else { return nil }
        heap.removeMin()
        pending.remove(first.event)
        return (first.time, first.event)
    }
}
