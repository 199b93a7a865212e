package import ClusterModel

/// In which order the pods of a wave are evicted: what matters least tries the way.
///
/// Where a wave goes otherwise than planned (an image that cannot be pulled, a node that the scheduler has filled), it is
/// noticed on pods of low priority, and the run halts before what matters most has been touched.
enum EvictionPrioritySorter {
    /// Sorts numbers: a tuple of a move and its pod's place would copy a dozen names for each comparison.
    static func ordered(_ moves: [DraftWave.Move], of pods: [Pod]) -> [DraftWave.Move] {
        if moves.count < 2 { return moves }
        let keys = moves.map { EvictionSortKey(pods[$0.pod]) }
        let ranks = keys.map(\.rank)
        let order = moves.indices.sorted { ranks[$0] == ranks[$1] ? keys[$0] < keys[$1] : ranks[$0] < ranks[$1] }
        return order.map { moves[$0] }
    }
}

/// A pod's place in the order of evictions: by priority, best effort before burstable before guaranteed, then the largest
/// first, which finds a place only as long as small ones have taken none. Then by name; of a StatefulSet the last first, as its
/// controller does, since the first often leads.
package struct EvictionSortKey: Comparable, Sendable {
    /// What mostly decides.
    struct Rank: Comparable {
        let priority: Int
        let quality: Int
        /// In cores, where 4 GiB of memory count as one; 0 for pods of a StatefulSet, which have an order of their own.
        let size: Double

        static func < (left: Rank, right: Rank) -> Bool {
            if left.priority != right.priority { return left.priority < right.priority }
            return left.quality == right.quality ? left.size > right.size : left.quality < right.quality
        }
    }

    let rank: Rank
    /// Its names are looked at last: most places differ before, and are sorted by the hundred thousand.
    private let pod: Pod
    private let isOrdered: Bool
    /// 0 for pods that are not of a StatefulSet.
    private let ordinal: Int

    package init(_ pod: Pod) {
        self.pod = pod
        isOrdered = pod.owner?.kind == "StatefulSet"
        ordinal = isOrdered ? pod.id.ordinal ?? 0 : 0
        let requests = pod.requests
        let size = isOrdered ? 0 : max(Double(requests.cpu) / 1000, Double(requests.memory) / Double(4 << 30))
        let quality =
            switch pod.qualityOfService {
            case .bestEffort: 0
            case .burstable: 1
            case .guaranteed: 2
            }
        rank = Rank(priority: pod.priority, quality: quality, size: size)
    }

    package static func < (left: EvictionSortKey, right: EvictionSortKey) -> Bool {
        if left.rank != right.rank { return left.rank < right.rank }
        if !left.isOrdered, !right.isOrdered { return left.pod.precedes(right.pod) }
        if left.group != right.group { return left.group < right.group }
        return left.ordinal == right.ordinal ? left.pod.precedes(right.pod) : left.ordinal > right.ordinal
    }

    /// Of a StatefulSet's pods all the same.
    private var group: PodID {
        isOrdered ? PodID(namespace: pod.id.namespace, name: pod.owner?.name ?? "") : pod.id
    }
}
