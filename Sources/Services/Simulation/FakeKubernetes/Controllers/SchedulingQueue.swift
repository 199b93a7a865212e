import HeapModule

/// The pods that wait to be scheduled: the highest priority first, then the longest waiting.
struct SchedulingQueue: Sendable {
    private struct Entry: Comparable, Sendable {
        let priority: Int
        let sequence: Int
        let key: ObjectKey

        static func < (left: Entry, right: Entry) -> Bool {
            (-left.priority, left.sequence) < (-right.priority, right.sequence)
        }
    }

    private var heap = Heap<Entry>()
    /// The sequence number of each queued pod's valid heap entry. The pod's other entries are stale.
    private var currentSequence: [ObjectKey: Int] = [:]
    private var unschedulable: [ObjectKey: Int] = [:]
    private var sequence = 0

    var isEmpty: Bool { currentSequence.isEmpty }
    var hasUnschedulable: Bool { !unschedulable.isEmpty }

    mutating func add(_ key: ObjectKey, priority: Int) {
        unschedulable[key] = nil
        guard currentSequence[key] == nil else { return }
        sequence += 1
        currentSequence[key] = sequence
        heap.insert(Entry(priority: priority, sequence: sequence, key: key))
    }

    mutating func markUnschedulable(_ key: ObjectKey, priority: Int) { unschedulable[key] = priority }

    mutating func forget(_ key: ObjectKey) {
        currentSequence[key] = nil
        unschedulable[key] = nil
    }

    mutating func next() -> ObjectKey? {
        while let entry = heap.popMin() {
            guard currentSequence[entry.key] == entry.sequence else { continue }
            currentSequence[entry.key] = nil
            return entry.key
        }
        return nil
    }

    /// Moves the unschedulable pods back into the queue.
    mutating func requeueUnschedulable() {
        for (key, priority) in unschedulable.sorted(by: { $0.key < $1.key }) { add(key, priority: priority) }
    }
}
