package import ClusterModel

/// One change that a person made to the note on an incident. Entries are never changed or deleted.
///
/// An entry names a time and workloads, not an incident, because an import or a filter can join or split incidents. It
/// applies to every outage of these workloads that overlaps its time.
package struct OutageNoteEntry: Hashable, Sendable, Codable {
    /// Unique among all computers, so that a repeated import adds nothing.
    package var id: String
    package var at: Instant
    package var author: String
    package var from: Instant
    package var to: Instant
    /// The workloads, as `NAMESPACE/NAME`. Nil for all.
    package var workloads: [String]?
    /// Nil keeps the earlier value, and an empty text removes it.
    package var cause: String?
    /// Nil keeps the earlier value, and an empty text removes it.
    package var ticket: String?
    /// What was done about it. Nil keeps the earlier value, and an empty text removes it.
    package var action: String?
    /// Nil keeps the earlier value.
    package var excluded: Bool?
    /// True if the entry takes back all earlier entries.
    package var withdraws = false

    package init(id: String, at: Instant, author: String, on time: TimeRange, workloads: [String]? = nil) {
        (self.id, self.at, self.author, self.workloads) = (id, at, author, workloads)
        (from, to) = (time.start, time.end)
    }

    package func applies(to workload: String, downIn outage: TimeRange) -> Bool {
        from < outage.end && outage.start < to && workloads?.contains(workload) ?? true
    }
}
