/// Caches parsed values by their JSON bytes, because the pods of a workload share most of their JSON.
struct JSONValueCache<Value> {
    private struct Entry {
        /// The position of the value's JSON in `texts`.
        var text: Range<Int>
        var hash: UInt64
        var value: Value
    }

    private var entries: [Entry] = []
    /// A copy of the JSON of all entries. Comparing with the input would load pages of the file that were released.
    private var texts: [UInt8] = []
    /// A hash table with open addressing: indices into `entries`, or -1 for a free slot.
    private var slots: [Int32] = []
    /// The maximum number of cached values. Without a limit, values that occur only once would fill the memory.
    private static var maxEntries: Int { 1 << 15 }
    private static var maxTextBytes: Int { 16 << 20 }

    /// Parses the value at the cursor, or returns the cached result for the same bytes.
    mutating func value(_ cursor: inout JSONCursor, _ read: (inout JSONCursor) throws -> Value) throws -> Value {
        var ahead = cursor
        ahead.skipSpace()
        let start = ahead.offset
        try ahead.skip()
        let span = UnsafeBufferPointer(rebasing: cursor.bytes[start..<ahead.offset])
        let hash = span.quickHash
        if let known = index(of: span, hash) {
            cursor = ahead
            return entries[known].value
        }
        let value = try read(&cursor)
        guard entries.count < Self.maxEntries, texts.count + span.count <= Self.maxTextBytes else { return value }
        insert(Entry(text: texts.count..<texts.count + span.count, hash: hash, value: value))
        texts += span
        return value
    }

    private func index(of span: UnsafeBufferPointer<UInt8>, _ hash: UInt64) -> Int? {
        if slots.isEmpty { return nil }
        var slot = Int(truncatingIfNeeded: hash) & (slots.count - 1)
        while slots[slot] >= 0 {
            let index = Int(slots[slot])
            if entries[index].hash == hash, hasText(span, at: entries[index].text) { return index }
            slot = (slot + 1) & (slots.count - 1)
        }
        return nil
    }

    private func hasText(_ span: UnsafeBufferPointer<UInt8>, at range: Range<Int>) -> Bool {
        texts.withUnsafeBufferPointer { UnsafeBufferPointer(rebasing: $0[range]).equals(span) }
    }

    private mutating func insert(_ entry: Entry) {
        entries.append(entry)
        if entries.count * 2 > slots.count {
            slots = Array(repeating: -1, count: Swift.max(16, slots.count * 2))
            for index in entries.indices { assignSlot(index) }
        } else {
            assignSlot(entries.count - 1)
        }
    }

    private mutating func assignSlot(_ index: Int) {
        var slot = Int(truncatingIfNeeded: entries[index].hash) & (slots.count - 1)
        while slots[slot] >= 0 { slot = (slot + 1) & (slots.count - 1) }
        slots[slot] = Int32(index)
    }
}
