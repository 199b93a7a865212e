package import ClusterModel
import PlanModel

/// Sorts the evictions of a wave so that the least important pods go first.
///
/// A problem, such as an image that cannot be pulled, then hits a low-priority pod first. The run halts before it
/// evicts the important pods. Before all priorities, users leave before what they use.
enum EvictionPrioritySorter {
    /// Returns the pod moves in eviction order. For speed, only indices are sorted: sorting the moves themselves would
    /// copy many strings in each comparison.
    ///
    /// - Parameter serverRanks: for each pod, its ``SharedServices/evictionRank(of:)``. Empty if all ranks are 0.
    static func ordered(_ moves: [DraftWave.Move], of pods: [Pod], serverRanks: [Int] = []) -> [DraftWave.Move] {
        if moves.count < 2 { return moves }
        let keys = moves.map { EvictionSortKey(pods[$0.pod]) }
        let ranks = keys.map(\.rank)
        let order = moves.indices.sorted { ranks[$0] == ranks[$1] ? keys[$0] < keys[$1] : ranks[$0] < ranks[$1] }
        let sorted = order.map { moves[$0] }
        if serverRanks.isEmpty { return sorted }
        let servers = sorted.filter { serverRanks[$0.pod] > 0 }
        return sorted.filter { serverRanks[$0.pod] == 0 } + servers.sorted { serverRanks[$0.pod] < serverRanks[$1.pod] }
    }
}

/// The sort key for evictions: lowest priority first, then lowest QoS class, then largest size, then name.
///
/// Large pods go first because they are hardest to place. A StatefulSet's pod 0 goes last, because it is often the
/// primary.
package struct EvictionSortKey: Comparable, Sendable {
    /// The numeric part of the key, which decides most comparisons.
    struct PriorityQoSAndSize: Comparable {
        let priority: Int
        let quality: Int
        /// The pod's CPU and memory requests as one number, in cores. 4 GiB of memory counts as one core. The value is
        /// 0 for StatefulSet pods, which are sorted by ordinal instead.
        let size: Double

        static func < (left: PriorityQoSAndSize, right: PriorityQoSAndSize) -> Bool {
            if left.priority != right.priority { return left.priority < right.priority }
            return left.quality == right.quality ? left.size > right.size : left.quality < right.quality
        }
    }

    let rank: PriorityQoSAndSize
    /// The pod to sort. Its name is compared last, because string comparisons are slow.
    private let pod: Pod
    private let isOrdered: Bool
    /// The pod's StatefulSet ordinal. 0 if the pod does not belong to a StatefulSet.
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
        rank = PriorityQoSAndSize(priority: pod.priority, quality: quality, size: size)
    }

    package static func < (left: EvictionSortKey, right: EvictionSortKey) -> Bool {
        if left.rank != right.rank { return left.rank < right.rank }
        if !left.isOrdered, !right.isOrdered { return left.pod.precedes(right.pod) }
        if left.sortName != right.sortName { return left.sortName < right.sortName }
        return left.ordinal == right.ordinal ? left.pod.precedes(right.pod) : left.ordinal > right.ordinal
    }

    /// The StatefulSet's name for a StatefulSet pod, and otherwise the pod's own name.
    private var sortName: PodID {
        isOrdered ? PodID(namespace: pod.id.namespace, name: pod.owner?.name ?? "") : pod.id
    }
}
