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
    /// For each queued pod, the sequence number of its current entry in the heap. Entries of the pod with another
    /// number are stale.
    private var current: [ObjectKey: Int] = [:]
    private var unschedulable: [ObjectKey: Int] = [:]
    private var sequence = 0

    var isEmpty: Bool { current.isEmpty }
    var hasUnschedulable: Bool { !unschedulable.isEmpty }

    mutating func add(_ key: ObjectKey, priority: Int) {
        unschedulable[key] = nil
        guard current[key] == nil else { return }
        sequence += 1
        current[key] = sequence
        heap.insert(Entry(priority: priority, sequence: sequence, key: key))
    }

    mutating func markUnschedulable(_ key: ObjectKey, priority: Int) { unschedulable[key] = priority }

    mutating func forget(_ key: ObjectKey) {
        current[key] = nil
        unschedulable[key] = nil
    }

    mutating func next() -> ObjectKey? {
        while let entry = heap.popMin() {
            guard current[entry.key] == entry.sequence else { continue }
            current[entry.key] = nil
            return entry.key
        }
        return nil
    }

    /// Moves the unschedulable pods back into the queue.
    mutating func requeueUnschedulable() {
        for (key, priority) in unschedulable.sorted(by: { $0.key < $1.key }) { add(key, priority: priority) }
    }
}
