import DequeModule

/// A single write to the store, as a watch reports it.
struct FakeStoreChange: Sendable {
    enum Verb: String, Sendable {
        case added = "ADDED"
        case modified = "MODIFIED"
        case deleted = "DELETED"
    }

    let verb: Verb
    let kind: ResourceKind
    let key: ObjectKey
    let revision: Int
    /// The object after the write. For a deletion, its last state with the revision of the deletion.
    let object: FakeAPIJSONValue
    let previous: FakeAPIJSONValue?
}

/// The fake API server's storage: objects by kind and key, a revision for each write, and a bounded history of writes.
struct FakeObjectStore: Sendable {
    private var objects: [ResourceKind: [ObjectKey: FakeAPIJSONValue]] = [:]
    private(set) var history: Deque<FakeStoreChange> = []
    private(set) var revision = 1000
    /// The history no longer has the writes up to this revision.
    private(set) var compactedRevision = 1000
    private let historyLimit: Int

    init(historyLimit: Int) { self.historyLimit = max(1, historyLimit) }

    subscript(_ kind: ResourceKind, _ key: ObjectKey) -> FakeAPIJSONValue? { objects[kind]?[key] }

    func keys(_ kind: ResourceKind) -> [ObjectKey] { (objects[kind] ?? [:]).keys.sorted() }

    func all(_ kind: ResourceKind) -> [(key: ObjectKey, object: FakeAPIJSONValue)] { Self.sorted(objects[kind] ?? [:]) }

    private static func sorted(_ objects: [ObjectKey: FakeAPIJSONValue]) -> [(key: ObjectKey, object: FakeAPIJSONValue)]
    {
        objects.sorted { $0.key < $1.key }.map { ($0.key, $0.value) }
    }

    mutating func put(_ kind: ResourceKind, _ key: ObjectKey, _ object: FakeAPIJSONValue) -> FakeStoreChange {
        revision += 1
        var object = object
        object["metadata", "resourceVersion"] = .string(String(revision))
        let previous = objects[kind, default: [:]].updateValue(object, forKey: key)
        return remember(previous == nil ? .added : .modified, kind, key, object, previous)
    }

    mutating func remove(_ kind: ResourceKind, _ key: ObjectKey) -> FakeStoreChange? {
        guard let previous = objects[kind]?.removeValue(forKey: key) else { return nil }
        revision += 1
        var object = previous
        object["metadata", "resourceVersion"] = .string(String(revision))
        return remember(.deleted, kind, key, object, previous)
    }

    private mutating func remember(
        _ verb: FakeStoreChange.Verb,
        _ kind: ResourceKind,
        _ key: ObjectKey,
        _ object: FakeAPIJSONValue,
        _ previous: FakeAPIJSONValue?
    ) -> FakeStoreChange {
        let change = FakeStoreChange(
            verb: verb,
            kind: kind,
            key: key,
            revision: revision,
            object: object,
            previous: previous
        )
        history.append(change)
        while history.count > historyLimit, let first = history.popFirst() { compactedRevision = first.revision }
        return change
    }

    /// Forgets every write so far, as an etcd compaction does.
    mutating func compact() {
        history.removeAll()
        compactedRevision = revision
    }

    /// Returns the writes after `revision`. Nil if some of them are no longer in the history.
    func changes(after revision: Int) -> Deque<FakeStoreChange>.SubSequence? {
        guard revision >= compactedRevision else { return nil }
        // Each write increases the revision by exactly one. So the position in the history can be computed from the
        // revision.
        return history.dropFirst(revision - compactedRevision)
    }

    /// Returns the objects of a kind as they were at `revision`. Nil if the history does not reach back that far.
    func all(_ kind: ResourceKind, at revision: Int) -> [(key: ObjectKey, object: FakeAPIJSONValue)]? {
        guard let later = changes(after: revision) else { return nil }
        var state = objects[kind] ?? [:]
        for change in later.reversed() where change.kind == kind { state[change.key] = change.previous }
        return Self.sorted(state)
    }
}
