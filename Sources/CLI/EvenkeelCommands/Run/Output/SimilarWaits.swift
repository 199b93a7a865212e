import ClusterModel

/// Finds the nodes that wait for the same reason, so that they can share a line.
enum SimilarWaits {
    private static let smallestGroup = 4

    /// Returns each unusual item alone, and then the groups.
    ///
    /// - Parameter kind: nil for an item that must stand alone.
    static func groups<Item>(of items: [Item], by kind: (Item) -> String?) -> [[Item]] {
        let kinds = items.map(kind)
        let shared = Dictionary(grouping: items.indices) { kinds[$0] }.filter {
            $0.key != nil && $0.value.count >= smallestGroup
        }
        let alone = items.indices.filter { shared[kinds[$0]] == nil }.map { [$0] }
        return (alone + shared.values.sorted { $0[0] < $1[0] }).map { $0.map { items[$0] } }
    }

    /// The words of a reason, without the names and numbers in it.
    static func kind(of reason: LocalizableMessage) -> String {
        reason.parts.reduce(reason.id) { text, part in
            if case .message(let inner) = part { text + kind(of: inner) } else { text }
        }
    }
}
