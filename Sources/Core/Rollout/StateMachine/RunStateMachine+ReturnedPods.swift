import ClusterModel
import Planning

/// Pods that the scheduler has brought to a cordoned node, as they tolerate that: evicted again, they would come again.
///
/// From then on they stay with their node as those of DaemonSets do: they go down and come up with it, within their budgets.
struct ReturnedPods: Sendable {
    /// UIDs of all that was ever seen there.
    var seen: Set<String>
    /// UIDs of those that came after the cordon and tolerate it.
    var staying: Set<String> = []
}

/// A pod that the run has evicted from a node.
struct EvictedPod: Sendable {
    var pod: PodID
    var at: Instant
    /// When the node was given back after that; nil while it is cordoned.
    var uncordonedAt: Instant?

    /// The cluster's clock and ours may differ a little.
    private static let clockTolerance: Duration = .seconds(5)

    /// Whether the other pod took its place while the node was cordoned, as far as names and times tell.
    func isReplaced(by other: Pod) -> Bool {
        guard other.id.namespace == pod.namespace, Self.namePrefix(of: other.id) == Self.namePrefix(of: pod) else {
            return false
        }
        guard let since = other.readySince else { return !other.ready && uncordonedAt == nil }
        return since + Self.clockTolerance >= at && uncordonedAt.map { since <= $0 } ?? true
    }

    /// Controllers put a part of its own behind the name that their pods share.
    private static func namePrefix(of pod: PodID) -> Substring {
        pod.name.lastIndex(of: "-").map { pod.name[..<$0] } ?? pod.name[...]
    }
}

extension RunStateMachine {
    mutating func trackReturnedPods() {
        for node in wave?.nodes ?? [] { trackReturnedPods(on: node) }
    }

    mutating func trackReturnedPods(on node: String) {
        guard let progress = nodes[node], progress.isCordoned, [.draining, .inMaintenance].contains(progress.phase)
        else {
            returnedPods[node] = nil
            return
        }
        // What came while nobody could look is new all the same.
        guard let cluster else { return }
        let pods = cluster.pods(on: node).filter(\.isEvictable)
        guard returnedPods[node] != nil else {
            // An earlier process of the run may have seen some come: the journal knows whom it evicted here.
            let staying = pods.filter { hasComeBack($0, to: node) }
            returnedPods[node] = ReturnedPods(seen: Set(pods.map(\.uid)), staying: Set(staying.map(\.uid)))
            return
        }
        for pod in pods where returnedPods[node]?.seen.insert(pod.uid).inserted == true && pod.toleratesCordon {
            returnedPods[node]?.staying.insert(pod.uid)
        }
    }

    private func hasComeBack(_ pod: Pod, to node: String) -> Bool {
        pod.toleratesCordon && nodes[node]?.leaving[pod.uid] == nil
            && evictedPods[node, default: []].contains { $0.isReplaced(by: pod) }
    }

    /// Remembers who was evicted from a node until its service is over.
    mutating func trackEviction(_ event: RunEvent, at instant: Instant) {
        switch event {
        case .evictionAdmitted(let node, let pod, _), .deletionAdmitted(let node, let pod, _, _):
            evictedPods[node, default: []].append(EvictedPod(pod: pod, at: instant))
        case .uncordoned(let node):
            for index in evictedPods[node, default: []].indices where evictedPods[node]?[index].uncordonedAt == nil {
                evictedPods[node]?[index].uncordonedAt = instant
            }
        case .verified(let node): evictedPods[node] = nil
        default: break
        }
    }

    /// Whether the pod is no longer evicted from its node. One that ends already is waited for.
    func staysWithNode(_ pod: Pod) -> Bool {
        guard !pod.terminating, let node = pod.node else { return false }
        return returnedPods[node]?.staying.contains(pod.uid) == true
    }

    /// How many pods have still to leave the node before it is serviced; nil while nobody can look.
    package func podsToLeave(_ node: String) -> Int? {
        cluster?.pods(on: node).count { $0.isEvictable && !staysWithNode($0) }
    }

    /// Pods that go down with nodes that are in service now, by UID, though the cluster may still show them healthy.
    func podsDownWithNodes(_ cluster: LiveCluster) -> [String: PodID] {
        var pods: [String: PodID] = [:]
        for (node, progress) in nodes where progress.isCordoned {
            guard [.inMaintenance, .verifying, .returning].contains(progress.phase) else { continue }
            for pod in cluster.pods(on: node) where pod.isEvictable && pod.toleratesCordon { pods[pod.uid] = pod.id }
        }
        return pods
    }
}
