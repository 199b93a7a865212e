import ClusterModel

/// The open checks that nodes start pods after their maintenance.
struct PodStartTracker: Sendable {
    /// A probe pod that has not started yet.
    struct PendingProbePod: Sendable {
        var since: Instant
        var reason: String
    }

    /// The first pod that came to an unproven node, and has not started yet.
    struct PendingFirstPod: Sendable {
        var pod: PodID
        var since: Instant
    }

    /// By node. The journal does not restore this.
    var probes: [String: PendingProbePod] = [:]
    /// By node. The journal does not restore this.
    var firstPods: [String: PendingFirstPod] = [:]
    /// By cordoned node: its evictable pods whose workloads have pods that are expected to wait for their node.
    /// The journal does not restore this.
    var waitingPods: [String: [Pod]] = [:]
    /// Nodes that had no probe pod, and on which no pod has started yet.
    private(set) var unprovenNodes: Set<String> = []
    /// Nodes that have failed the checks after their maintenance, and have not passed them since.
    private(set) var failedNodes: Set<String> = []
    /// When the run last evicted a pod, or saw an evicted pod end.
    private(set) var lastEviction = Instant(milliseconds: 0)

    /// - Parameter nodes: the state of the nodes after the event.
    mutating func apply(_ event: RunEvent, to nodes: [String: NodeProgress], at instant: Instant) {
        switch event {
        case .evictionAdmitted, .deletionAdmitted, .podGone: lastEviction = instant
        case .uncordoned(let node): waitingPods[node] = nil
        case .resumed, .aborting: (probes, firstPods) = ([:], [:])
        case .podStarted(let node, _), .probeUnavailable(let node, _), .nodeFailed(let node, _, _):
            (probes[node], firstPods[node]) = (nil, nil)
            unprovenNodes.insert(node)
            failedNodes.insert(node)
        default: break
        }
        if event.isEvictionEvent { return }
        // Other events can reset a node, for example for the next minor of an upgrade.
        unprovenNodes = unprovenNodes.filter { nodes[$0]?.podStartCheck == .awaitsFirstPod }
        failedNodes = failedNodes.filter { nodes[$0]?.hasFailedVerification == true }
        firstPods = firstPods.filter { unprovenNodes.contains($0.key) }
    }
}
