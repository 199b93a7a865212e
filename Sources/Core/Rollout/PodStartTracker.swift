import ClusterModel

/// Tracks the pending checks of whether nodes can start pods after their maintenance.
struct PodStartTracker: Sendable {
    /// A probe pod that has not started yet. A probe pod is a small test pod that checks whether a node can start pods.
    struct PendingProbePod: Sendable {
        var since: Instant
        var reason: String
    }

    /// A pod that has not started yet, and that is the first pod on a node after the node's maintenance. When the pod
    /// starts, the run knows that the node can run pods.
    struct PendingFirstPodOnNode: Sendable {
        var pod: PodID
        var since: Instant
    }

    /// The test pods (probe pods) that have not started yet, by node. A resumed run does not restore them from the
    /// journal.
    var probes: [String: PendingProbePod] = [:]
    /// For each node: the first pod that was scheduled to the node after its maintenance. The run is waiting for this
    /// pod to start. A resumed run does not restore these entries from the journal.
    var firstPods: [String: PendingFirstPodOnNode] = [:]
    /// For each cordoned node: copies of some pods that ran there before the drain. The replacements of these pods may
    /// stay Pending until the node is uncordoned. A resumed run does not restore these entries from the journal.
    var waitingPods: [String: [Pod]] = [:]
    /// The nodes that have not yet shown that they can start pods after their maintenance. No test pod (probe pod) was
    /// run on them, and no other pod has started on them.
    private(set) var unprovenNodes: Set<String> = []
    /// Nodes that have failed the checks after their maintenance, and have not passed them since.
    private(set) var failedNodes: Set<String> = []
    /// The time when the run last evicted a pod, or saw an evicted pod end.
    private(set) var lastEviction = Instant(milliseconds: 0)

    /// Updates, after an event of the run, which nodes still have to show that they can start pods.
    ///
    /// - Parameter nodes: the progress of the nodes after the event.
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
        // Keep only the nodes that still wait for their first pod to start after the maintenance. The event may have
        // reset a node's progress, for example before its upgrade to the next minor version. Such a node no longer
        // belongs in the set.
        unprovenNodes = unprovenNodes.filter { nodes[$0]?.podStartCheck == .awaitsFirstPod }
        failedNodes = failedNodes.filter { nodes[$0]?.hasFailedVerification == true }
        firstPods = firstPods.filter { unprovenNodes.contains($0.key) }
    }
}
