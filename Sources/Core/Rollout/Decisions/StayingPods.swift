import ClusterModel
import PlanModel

/// The pods that the scheduler has placed on a cordoned node, because they tolerate the cordon. If evicted again, they
/// would come back again.
///
/// Such pods stay on the node like DaemonSet pods, and are unavailable during its maintenance. The maintenance starts
/// only when their disruption budgets allow that.
struct PodsRescheduledOntoCordonedNode: Sendable {
    /// The UIDs of all evictable pods that were seen on the node.
    var seen: Set<String>
    /// The UIDs of the pods that arrived after the cordon and tolerate it.
    var staying: Set<String> = []
}

/// A pod that the run has evicted from a node.
struct EvictedPod: Sendable {
    var pod: PodID
    var at: Instant
    /// The time when the node was uncordoned after the eviction. Nil while it is cordoned.
    var uncordonedAt: Instant?

    /// The tolerance for clock skew between the cluster and the computer that runs Evenkeel.
    private static let clockTolerance: Duration = .seconds(5)

    /// True if the pod `other` replaces this evicted pod, and was created while the node was cordoned. The result is a
    /// guess, based on the pods' names and timestamps.
    func isReplaced(by other: Pod) -> Bool {
        guard other.id.namespace == pod.namespace, Self.namePrefix(of: other.id) == Self.namePrefix(of: pod) else {
            return false
        }
        guard let since = other.readySince else { return !other.ready && uncordonedAt == nil }
        return since + Self.clockTolerance >= at && uncordonedAt.map { since <= $0 } ?? true
    }

    /// Returns the pod's name without the unique suffix that its controller has added.
    private static func namePrefix(of pod: PodID) -> Substring {
        pod.name.lastIndex(of: "-").map { pod.name[..<$0] } ?? pod.name[...]
    }
}

/// Tracks the pods that the scheduler has placed on the cordoned nodes.
struct StayingPods: Sendable {
    private var byNode: [String: PodsRescheduledOntoCordonedNode] = [:]

    func contains(_ pod: Pod, on node: String) -> Bool { byNode[node]?.staying.contains(pod.uid) == true }

    mutating func forget(_ node: String) { byNode[node] = nil }

    mutating func track(on node: String, _ recorded: RecordedRun, _ cluster: WatchedClusterCache?) {
        guard let progress = recorded.nodes[node], progress.isCordoned,
            [.draining, .inMaintenance].contains(progress.phase)
        else {
            byNode[node] = nil
            return
        }
        // If the watch on the cluster is down, keep the recorded list of each node's pods unchanged. When the watch
        // works again, that list shows which pods have arrived in the meantime.
        guard let cluster else { return }
        let pods = cluster.pods(on: node).filter(\.isEvictable)
        guard byNode[node] != nil else {
            // Before a resume, an evicted pod's replacement might have landed on this node again. It can do so if it
            // tolerates the cordon. The journal's evictions identify such pods.
            let staying = pods.filter { hasComeBack($0, to: node, recorded) }
            byNode[node] = PodsRescheduledOntoCordonedNode(
                seen: Set(pods.map(\.uid)),
                staying: Set(staying.map(\.uid))
            )
            return
        }
        for pod in pods where byNode[node]?.seen.insert(pod.uid).inserted == true && pod.toleratesCordon {
            byNode[node]?.staying.insert(pod.uid)
        }
    }

    private func hasComeBack(_ pod: Pod, to node: String, _ recorded: RecordedRun) -> Bool {
        pod.toleratesCordon && recorded.nodes[node]?.leaving[pod.uid] == nil
            && recorded.evictedPods[node, default: []].contains { $0.isReplaced(by: pod) }
    }

}
